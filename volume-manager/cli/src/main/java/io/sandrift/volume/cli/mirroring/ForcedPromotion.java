package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes what {@code promote --force} would cost, so that the user can decide. */
final class ForcedPromotion {

  private ForcedPromotion() {}

  /**
   * The sentences to show before asking; none if the server will refuse anyway.
   *
   * @param wanted the point that the user has named
   */
  static List<String> risks(MirrorView mirror, @Nullable String wanted) {
    if (mirror.role().is(MirrorRole.ACTIVE)) {
      return List.of(
          "Mirror '%s' is active at both sites. This keeps the data here; %s must then be demoted."
              .formatted(mirror.name(), mirror.pair()));
    }
    if (!mirror.role().is(MirrorRole.STANDBY)) {
      return Stream.concat(Stream.of(ofDemoted(mirror)), ofPeer(mirror).stream()).toList();
    }
    MirrorView.Point point = opening(mirror, wanted).orElse(null);
    if (point == null) {
      return List.of();
    }
    boolean isNewest = point.equals(newest(mirror));
    List<String> risks = new ArrayList<>(List.of(ofStandby(mirror, point)));
    if (isNewest) {
      risks.addAll(
          MirrorWords.warnings(mirror, "depleted", "rewound", "copying", "incomplete", "empty"));
    }
    if (isNewest || mirror.peerRole() == null) {
      risks.addAll(ofPeer(mirror));
    } else {
      risks.add(
          "Warning: %s still answers. Make sure that its hosts have stopped."
              .formatted(mirror.pair()));
    }
    return risks;
  }

  private static Optional<MirrorView.Point> opening(MirrorView mirror, @Nullable String wanted) {
    String name = wanted == null ? mirror.opens() : wanted;

    return mirror.points().stream().filter(point -> point.name().equals(name)).findAny();
  }

  private static MirrorView.Point newest(MirrorView mirror) {
    return mirror.points().get(mirror.points().size() - 1);
  }

  private static List<String> ofPeer(MirrorView mirror) {
    if (mirror.hasPeerRole(MirrorRole.ACTIVE)) {
      return List.of(
          "Warning: %s still answers, and is active. Both sites would accept writes. To lose nothing, run 'sandrift mirror demote %s' there, and promote without --force."
              .formatted(mirror.pair(), mirror.name()));
    }
    if (mirror.hasPeerRole(MirrorRole.DEMOTED)) {
      return List.of(
          "Warning: %s answers, and is demoted. To lose nothing, promote without --force."
              .formatted(mirror.pair()));
    }
    return List.of("Make sure that the hosts at %s have stopped.".formatted(mirror.pair()));
  }

  private static String ofStandby(MirrorView mirror, MirrorView.Point point) {
    Instant syncedAt = mirror.syncedAt();
    Instant complete = syncedAt != null && point.equals(newest(mirror)) ? syncedAt : point.taken();
    // This machine's clock may differ from the server's, so the age is derived from the lag.
    String age =
        syncedAt == null
            ? MirrorWords.age(complete)
            : Words.rounded(
                    Duration.between(complete, syncedAt)
                        .abs()
                        .plusSeconds(Objects.requireNonNullElse(mirror.lagSeconds(), 0L)))
                + " ago";
    return "Mirror '%s' opens as it was %s, at %s. Later writes at %s will be missing."
        .formatted(mirror.name(), age, MirrorWords.time(complete), mirror.pair());
  }

  private static String ofDemoted(MirrorView mirror) {
    return "Mirror '%s' opens with this site's data. If %s has taken over, its writes will be missing."
        .formatted(mirror.name(), mirror.pair());
  }
}
