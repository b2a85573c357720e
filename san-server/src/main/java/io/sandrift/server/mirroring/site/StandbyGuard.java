package io.sandrift.server.mirroring.site;

import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.Names;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.LineageException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Keeps a standby from destroying what users wrote. It saves such data as snapshots before they are
 * overwritten.
 */
public record StandbyGuard(Site site, MirrorRecords records) {

  /**
   * Takes the snapshots that {@link MirroredVolume#saveAs} asks for, and returns the new record.
   */
  public Mirror saveUsersData(Mirror seen) {
    Mirror mirror = closeUnmarked(seen);
    Map<String, List<MirroredVolume>> byName =
        mirror
            .allVolumes()
            .filter(volume -> !volume.saveAs().isEmpty())
            .collect(Collectors.groupingBy(MirroredVolume::saveAs));
    if (byName.isEmpty()) {
      return mirror;
    }
    site.catchUp();

    Set<MirroredVolume> saved =
        byName.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    try {
      byName.forEach((name, volumes) -> save(mirror, volumes, name));
    } catch (MirrorException e) {
      // A command and the mirror's leader may both be at it.
      if (records.current(mirror).allVolumes().anyMatch(saved::contains)) {
        throw e;
      }
    }
    UnaryOperator<MirroredVolume> done =
        volume -> saved.contains(volume) ? volume.savingAs("") : volume;
    return records.edit(mirror, draft -> draft.changeVolumes(done));
  }

  /** A server of 0.6 takes a standby for an unfinished import, and lets a user open it to hosts. */
  private Mirror closeUnmarked(Mirror mirror) {
    Set<VolumeId> open =
        mirror.closedVolumes().stream()
            .filter(
                id ->
                    site.imports().cached(id).isEmpty()
                        && site.find(id).isPresent()
                        && site.imports().read(id).isEmpty())
            .collect(Collectors.toSet());
    if (open.isEmpty()) {
      return mirror;
    }
    String name = Names.stamped("diverged", site.now());
    Predicate<VolumeId> isOpen =
        key -> mirror.volume(key).filter(its -> open.contains(its.id())).isPresent();
    return records.edit(
        mirror,
        draft -> {
          draft.changeVolumes(volume -> isOpen.test(volume.key()) ? volume.savingAs(name) : volume);
          draft.points = draft.points.stream().map(point -> point.distrusting(isOpen)).toList();
          draft.transfer = draft.transfer == null ? null : draft.transfer.abandoned();
        });
  }

  /**
   * A snapshot of that name may be an earlier attempt's. If it has other data, it gets a suffix.
   */
  private void save(Mirror mirror, List<MirroredVolume> members, String wanted) {
    List<Volume> volumes = site.findAll(members);
    volumes.forEach(site.standbys()::fence);
    for (int attempt = 1; !volumes.isEmpty(); attempt++) {
      String name = attempt == 1 ? wanted : wanted + "-" + attempt;
      if (volumes.stream().noneMatch(volume -> hasSnapshot(volume, name))
          && take(mirror, members, name)) {
        return;
      }
      if (volumes.stream()
          .allMatch(
              volume -> hasSnapshot(volume, name) && site.standbys().isUnchanged(volume, name))) {
        return;
      }
    }
  }

  /** Returns false if another attempt has just taken the name. */
  private boolean take(Mirror mirror, List<MirroredVolume> members, String name) {
    Precondition isUnsaved =
        records.whileTrue(mirror, now -> now.allVolumes().toList().containsAll(members));
    try {
      site.snapshots().takeIf(isUnsaved, site.findAll(members), name, "", volume -> {});
      return true;
    } catch (LineageException e) {
      if (e.reason() != LineageException.Reason.EXISTS) {
        throw e;
      }
      return false;
    }
  }

  private boolean hasSnapshot(Volume volume, String name) {
    return site.snapshots()
        .lineages()
        .read(volume.lineage())
        .snapshot(volume.id(), name)
        .isPresent();
  }
}
