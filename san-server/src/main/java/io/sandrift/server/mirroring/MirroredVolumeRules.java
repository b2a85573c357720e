package io.sandrift.server.mirroring;

import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.mirroring.MirrorRole;
import java.util.function.BiPredicate;

/**
 * Decides which admin requests are refused for a volume that belongs to a mirror. A standby gets
 * its labels, limits, multipath setting and protection from the source site, which would overwrite
 * a local change. A site that has lost a split brain gives no volume to a further host.
 *
 * <p>Requests that would change a standby's data are refused by its import mark instead. Safe for
 * all threads; doesn't block.
 */
public final class MirroredVolumeRules {

  private final MirrorRecords records;

  MirroredVolumeRules(MirrorRecords records) {
    this.records = records;
  }

  /**
   * @throws MirrorException if the volume's site has the lower epoch in a split brain
   */
  public void requireAttachable(Volume volume) {
    Mirror mirror = records.having(volume).filter(Mirror::hasLostSplitBrain).orElse(null);
    if (mirror != null) {
      throw MirrorException.refused(
          "site '%1$s' has taken volume '%2$s' over; run 'sandrift mirror demote %3$s' here, or keep this site with 'sandrift mirror promote %3$s --force'",
          mirror.pair(), volume.name(), mirror.name());
    }
  }

  /**
   * @throws MirrorException if the volume is a standby, and gets what would change from its source
   */
  public void requireChangeable(Volume before, Volume after) {
    if (!before.labels().equals(after.labels())) {
      refuseAtStandby(before, "labels", (mirror, member) -> true);
    }
    if (!before.live().limits().equals(after.live().limits())) {
      refuseAtStandby(before, "limits", (mirror, member) -> true);
    }
    if (before.live().multipath() != after.live().multipath()) {
      refuseAtStandby(before, "multipath setting", (mirror, member) -> true);
    }
  }

  /**
   * @throws MirrorException if the volume is a standby whose source is protected
   */
  public void requireUnprotectable(Volume volume) {
    refuseAtStandby(
        volume,
        "protection",
        (mirror, member) -> member.source() != null && member.source().isProtected());
  }

  private void refuseAtStandby(
      Volume volume, String what, BiPredicate<Mirror, MirroredVolume> travels) {
    Mirror mirror = records.having(volume).filter(its -> its.is(MirrorRole.STANDBY)).orElse(null);
    if (mirror != null
        && mirror.volumes().stream()
            .anyMatch(member -> member.id().equals(volume.id()) && travels.test(mirror, member))) {
      throw MirrorException.refused(
          "volume '%s' is a standby of mirror '%s', and gets its %s from site '%s'; change that there",
          volume.name(), mirror.name(), what, mirror.pair());
    }
  }
}
