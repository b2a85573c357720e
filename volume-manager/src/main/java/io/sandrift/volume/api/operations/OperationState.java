package io.sandrift.volume.api.operations;

import java.util.Locale;

/** The state of a long-running operation. */
public enum OperationState {
  RUNNING,
  PAUSED,
  DONE,
  FAILED,
  CANCELLED;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
