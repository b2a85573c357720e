package io.sandrift.volume.backup;

import io.sandrift.volume.backup.transfer.TransferControl;

/** Counts a transfer's bytes, never holds it back, and wants a checkpoint after every piece. */
public final class CountingSupervisor implements TransferControl {

  public long read;
  public long written;

  @Override
  public void throttle() {}

  @Override
  public boolean isCheckpointDue() {
    return true;
  }

  @Override
  public void read(long bytes) {
    read += bytes;
  }

  @Override
  public void written(long bytes) {
    written += bytes;
  }
}
