package io.sandrift.server.scsi.spc;

import io.sandrift.server.scsi.task.AdditionalSense;
import io.sandrift.server.scsi.task.SenseData;
import io.sandrift.server.scsi.task.SenseKey;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * One nexus's pending unit attentions (SAM-5). Any thread may establish them; the nexus reports and
 * clears them. The set is bounded, because it holds at most one attention of each kind. A reset is
 * reported first, and replaces all other attentions.
 */
public final class UnitAttentions {

  private final EnumSet<AdditionalSense> pending = EnumSet.noneOf(AdditionalSense.class);
  private volatile boolean any;

  /** Whether an attention is pending; a volatile read. */
  public boolean isPending() {
    return any;
  }

  /** Establishes a unit attention. */
  public synchronized void establish(AdditionalSense what) {
    pending.add(what);
    any = true;
  }

  /** Takes the next attention to report, in the standard's order of precedence. */
  public synchronized Optional<SenseData> take() {
    Optional<AdditionalSense> first = pending.stream().findFirst();
    first.ifPresent(
        what -> {
          if (what == AdditionalSense.POWER_ON_RESET_OR_BUS_DEVICE_RESET_OCCURRED) {
            pending.clear();
          } else {
            pending.remove(what);
          }
        });
    any = !pending.isEmpty();
    return first.map(what -> SenseData.of(SenseKey.UNIT_ATTENTION, what));
  }

  /** Returns all pending attentions, without clearing them. */
  public synchronized Set<AdditionalSense> pending() {
    return EnumSet.copyOf(pending);
  }
}
