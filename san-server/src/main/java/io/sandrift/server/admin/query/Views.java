package io.sandrift.server.admin.query;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.volumes.RedundancyView;
import io.sandrift.volume.api.volumes.RelativesView;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.redundancy.Redundancy;
import io.sandrift.volume.redundancy.RedundancyMessages;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the views of lineages, redundancy and servers, which several admin API resources share.
 */
public final class Views {

  /** Without this limit, a list of a thousand clones would have a million names. */
  private static final int MAX_RELATIVES = 8;

  private Views() {}

  /** What a volume was made from, by the name that it had then; empty if that isn't known. */
  public static String origin(Volume volume) {
    return volume.status().origin().replaceFirst("~[0-9a-f]+", "");
  }

  /** A volume's snapshots, origin and relatives. */
  public static VolumeView.Family family(Volume volume, NamedLineage family) {
    VolumeName countedAt = family.countedAt();
    return new VolumeView.Family(
        volume.lineage().toString(),
        family.snapshotsOf(volume).size(),
        family.lineage().branchOf(volume.id()).map(branch -> branch.number()).orElse(null),
        family
            .originOf(volume)
            .map(
                point ->
                    new VolumeView.Origin(
                        point.number(), family.nameOf(point).map(Object::toString).orElse(null)))
            .orElse(null),
        countedAt.equals(volume.name()) ? null : countedAt.value(),
        relatives(volume, family));
  }

  /** Null if the volume has none. */
  public static @Nullable RelativesView relatives(Volume volume, NamedLineage family) {
    List<VolumeName> relatives = family.relativesOf(volume);
    return relatives.isEmpty()
        ? null
        : new RelativesView(
            relatives.size(), texts(relatives.stream().limit(MAX_RELATIVES).toList()));
  }

  public static RedundancyView redundancy(Redundancy volume, Optional<String> advice) {
    return new RedundancyView(
        OpenEnum.of(volume.state()),
        volume.copies(),
        volume.wanted(),
        RedundancyMessages.summary(volume),
        advice.orElse(null),
        new RedundancyView.Partitions(
            volume.lacking().size(),
            volume.unreachable().size(),
            volume.surplus(),
            volume.sharingAZone()),
        texts(volume.away()),
        new RedundancyView.NextLoss(
            OpenEnum.of(volume.nextLoss()), RedundancyMessages.nextLoss(volume)),
        volume.rebuild().map(Views::rebuild).orElse(null));
  }

  /** How many partitions each server leads. */
  public static Map<String, Integer> primaries(Redundancy volume) {
    Map<ServerId, Integer> counts = new TreeMap<>();
    volume.partitions().forEach(each -> counts.merge(each.entry().primary(), 1, Integer::sum));
    Map<String, Integer> view = new LinkedHashMap<>();
    counts.forEach((server, count) -> view.put(server.value(), count));
    return view;
  }

  private static RedundancyView.Rebuild rebuild(Redundancy.Rebuild rebuild) {
    return new RedundancyView.Rebuild(
        rebuild.bytesLeft(),
        rebuild.bytesPerSecond(),
        rebuild.timeLeft().map(Duration::toSeconds).orElse(null),
        texts(rebuild.servers()));
  }

  public static List<String> texts(Collection<?> named) {
    return named.stream().map(Object::toString).toList();
  }
}
