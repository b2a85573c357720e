package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.api.mirrors.PairView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.TextTable;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats mirrors and pairs as tables. */
final class MirrorTables {

  private static final int MAX_NAMED_VOLUMES = 3;

  private MirrorTables() {}

  /**
   * @param isWide whether to name all volumes
   */
  static TextTable mirrors(List<MirrorView> mirrors, boolean isWide) {
    TextTable table =
        TextTable.headed(
                "MIRROR", "HERE", "THERE", "STATE", "LAG", "VOLUMES", "VERIFIED", "PAIR", "EVERY")
            .onlyIfWide("PAIR", "EVERY");
    for (MirrorView mirror : mirrors) {
      table.row(
          mirror.name(),
          mirror.role().toString(),
          peerRole(mirror),
          MirrorWords.state(mirror),
          MirrorWords.lag(mirror),
          names(mirror.volumes(), isWide ? Integer.MAX_VALUE : MAX_NAMED_VOLUMES),
          MirrorWords.age(mirror.verified()),
          mirror.pair(),
          MirrorWords.interval(mirror));
    }
    return isWide ? table.wide() : table;
  }

  private static String names(List<String> volumes, int max) {
    if (volumes.size() > max) {
      return String.join(" ", volumes.subList(0, max)) + " +" + (volumes.size() - max);
    }
    return volumes.isEmpty() ? "-" : String.join(" ", volumes);
  }

  private static String peerRole(MirrorView mirror) {
    return Objects.toString(mirror.peerRole(), "unknown");
  }

  static TextTable pairs(List<PairView> pairs) {
    TextTable table =
        TextTable.headed("PAIR", "LINK", "STANDBY VOLUMES", "QUOTA", "RATE LIMIT", "ADDRESSES")
            .wrapLastColumn();
    for (PairView pair : pairs) {
      table.row(
          pair.name(),
          pair.problem().isEmpty() ? "ok" : "failing",
          new ByteSize(pair.standbyBytes()).toString(),
          MirrorWords.quota(pair),
          MirrorWords.rate(pair),
          String.join(" ", pair.addresses()));
    }
    return table;
  }

  static TextTable one(MirrorView mirror) {
    TextTable table =
        TextTable.ofPairs()
            .wrapLastColumn()
            .row("Mirror", mirror.name())
            .row("State", MirrorWords.state(mirror));
    MirrorWords.advice(mirror).forEach(advice -> table.row("What to do", advice));
    table
        .row("Here", mirror.role() + (mirror.site().isEmpty() ? "" : " (" + mirror.site() + ")"))
        .row("There", peerRole(mirror) + " (" + mirror.pair() + ")")
        .row("Lag", lag(mirror));
    MirrorWords.activity(mirror).ifPresent(activity -> table.row("In progress", activity));
    table.row("Volumes", names(mirror.volumes(), Integer.MAX_VALUE));
    if (!mirror.departed().isEmpty()) {
      table.row(
          "Have left",
          mirror.departed().stream()
              .map(volume -> volume.name() + (volume.held() ? " (held)" : ""))
              .collect(Collectors.joining(", ")));
    }
    if (!mirror.label().isEmpty()) {
      table.row("Label", mirror.label());
    }
    table.row("Every", MirrorWords.interval(mirror));
    table.row("Points kept for", MirrorWords.keep(mirror));
    return table.row("Verified", verified(mirror)).row("Epoch", Long.toString(mirror.epoch()));
  }

  private static String lag(MirrorView mirror) {
    return mirror.syncedAt() == null
        ? "the standby has no complete copy yet"
        : "%s; the standby has every write from before %s"
            .formatted(MirrorWords.lag(mirror), MirrorWords.time(mirror.syncedAt()));
  }

  private static String verified(MirrorView mirror) {
    String age = MirrorWords.age(mirror.verified());
    return mirror.differingBytes() == 0
        ? age
        : age + "; " + new ByteSize(mirror.differingBytes()) + " differed";
  }

  static TextTable points(MirrorView mirror) {
    TextTable table = TextTable.headed("RECOVERY POINT", "DATA AS OF", "VOLUMES", "NOTE");
    for (MirrorView.Point point : mirror.points()) {
      table.row(
          point.name(),
          MirrorWords.time(point.taken()),
          point.volumeCount() == 0 ? "-" : Integer.toString(point.volumeCount()),
          Stream.of(
                  point.held() ? "held" : "",
                  point.name().equals(mirror.opens()) ? "opens by force" : "")
              .filter(note -> !note.isEmpty())
              .collect(Collectors.joining(", ")));
    }
    return table;
  }
}
