package io.sandrift.volume.backup.transfer;

/**
 * The callbacks by which a job throttles a backup transfer, counts its bytes, and asks for
 * checkpoints. It aborts the transfer by throwing.
 */
public interface TransferControl {

  /** Waits until another piece may be moved. Called by the driving thread. */
  void throttle();

  /** Whether the position should be saved now. Called by the driving thread. */
  boolean isCheckpointDue();

  /** Counts bytes that were read from a volume or a target. Called on any thread. */
  void read(long bytes);

  /** Counts bytes that were written to a volume or a target. Called on any thread. */
  void written(long bytes);
}
