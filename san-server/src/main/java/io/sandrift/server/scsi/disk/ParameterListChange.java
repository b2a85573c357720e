package io.sandrift.server.scsi.disk;

import io.sandrift.server.scsi.task.Response;
import io.sandrift.server.scsi.task.ResponseListener;
import io.sandrift.server.scsi.task.SenseData;
import io.sandrift.server.scsi.unit.UnitChange;
import org.jspecify.annotations.Nullable;

/**
 * The base class for SCSI commands whose parameter list changes the logical unit's shared state:
 * MODE SELECT and PERSISTENT RESERVE OUT. Used for one command.
 */
abstract class ParameterListChange<R> implements ParameterList.Action {

  private final DiskNexus nexus;
  private @Nullable PendingChange<R> pending;

  ParameterListChange(DiskNexus nexus) {
    this.nexus = nexus;
  }

  /** A decoded list: either a change or a refusal. The other component is null. */
  record Asked<R>(@Nullable UnitChange<R> change, @Nullable SenseData refusal) {}

  Asked<R> ask(UnitChange<R> change) {
    return new Asked<>(change, null);
  }

  Asked<R> refuse(SenseData sense) {
    return new Asked<>(null, sense);
  }

  /** Decodes the list. */
  abstract Asked<R> read(byte[] list);

  /** Converts the outcome into the response for the nexus. */
  abstract Response answer(R outcome);

  @Override
  public void perform(byte[] list, ResponseListener listener) {
    Asked<R> asked = read(list);
    if (asked.refusal() != null) {
      listener.done(nexus.unit().check(asked.refusal()));
    } else if (asked.change() != null) {
      pending = new PendingChange<>(nexus.disk().shared(), asked.change(), this::answer);
      pending.begin(listener::done);
    }
  }

  @Override
  public void stop() {
    if (pending != null) {
      pending.discard();
    }
  }
}
