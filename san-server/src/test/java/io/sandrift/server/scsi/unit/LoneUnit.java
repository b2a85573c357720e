package io.sandrift.server.scsi.unit;

/**
 * A unit on a single server, which needs no agreement. A test can make its changes fail as if the
 * server were cut off.
 */
public final class LoneUnit implements UnitChanges {

  private final SharedUnit shared = new SharedUnit("lone", 1, this, () -> 1);
  private boolean isCutOff;

  public LoneUnit() {
    shared.adopt(UnitState.INITIAL);
    shared.settle(UnitState.INITIAL.revision());
    shared.sureUnder(1);
  }

  public SharedUnit shared() {
    return shared;
  }

  /** Sets whether all changes fail. */
  public void isCutOff(boolean newValue) {
    isCutOff = newValue;
  }

  @Override
  public <R> void submit(SharedUnit unit, UnitChange<R> change, Listener<R> listener) {
    if (isCutOff) {
      listener.done(new Outcome.Busy<>());
      return;
    }
    UnitChange.Step<R> step = change.from(unit.latest());
    step.next()
        .ifPresentOrElse(
            next ->
                unit.adopt(next)
                    .thenRun(
                        () -> {
                          unit.settle(next.revision());
                          listener.done(new Outcome.Made<>(step.answer()));
                        }),
            () -> listener.done(new Outcome.Made<>(step.answer())));
  }
}
