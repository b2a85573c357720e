package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.LiveProperties;
import java.util.function.BooleanSupplier;

/**
 * A requested change of a volume's replica count or min-in-sync, and the check of whether it is
 * allowed. A volume shares its replicas with its linked clones and its origin, so the change
 * affects all of them.
 */
public record ReplicaChange(int replicasBefore, int minInSyncBefore, int replicas, int minInSync) {

  public enum Verdict {
    ALLOWED,
    /** It would change volumes that aren't the caller's to change. */
    REACHES_OTHERS,
    /**
     * Fewer replicas for a scratch clone would weaken its origin; the change must be requested for
     * the oldest volume.
     */
    WEAKENS_ORIGIN
  }

  public static ReplicaChange of(LiveProperties from, LiveProperties to) {
    return new ReplicaChange(from.replicas(), from.minInSync(), to.replicas(), to.minInSync());
  }

  /**
   * @param mayChangeRelatives whether the caller may change every relative; true if there is none
   * @param isOldest whether the volume is the oldest of its lineage
   */
  public Verdict judge(BooleanSupplier mayChangeRelatives, BooleanSupplier isOldest) {
    if (replicas == replicasBefore && minInSync == minInSyncBefore) {
      return Verdict.ALLOWED;
    }
    if (!mayChangeRelatives.getAsBoolean()) {
      return Verdict.REACHES_OTHERS;
    }
    boolean lowers = replicas < replicasBefore || minInSync < minInSyncBefore;
    return lowers && !isOldest.getAsBoolean() ? Verdict.WEAKENS_ORIGIN : Verdict.ALLOWED;
  }
}
