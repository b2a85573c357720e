package io.sandrift.volume.api.scrub;

import io.sandrift.volume.api.OpenEnum;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one server's scrub, and what it has found.
 *
 * @param doneBytes of the pass in progress
 * @param totalBytes length of the extent files, with their holes
 * @param bytesPerSecond most that it reads
 * @param foundBlocks the damaged blocks that it has found, whether or not they are repaired
 * @param damagedBlocks those that no other copy has repaired
 * @param lastEnded when its last complete pass ended; null if none has
 * @param damage the first 100 ranges
 */
public record ServerScrubView(
    String server,
    OpenEnum<State> state,
    long doneBytes,
    long totalBytes,
    long bytesPerSecond,
    long foundBlocks,
    long damagedBlocks,
    @Nullable Instant lastEnded,
    List<Damage> damage,
    Comparison comparison) {

  public enum State {
    IDLE,
    /** It verifies checksums. */
    RUNNING,
    /** It compares replicas. */
    COMPARING,
    /** It repairs damaged blocks. */
    REPAIRING;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A range that is still damaged.
   *
   * @param offset in the volume, in bytes
   * @param length in bytes
   * @param names the volumes and snapshots that contain it
   */
  public record Damage(long offset, long length, List<String> names) {}

  /**
   * The result of comparing replicas.
   *
   * @param differingBytes what differed between copies in the last scrub, in pieces of 64 KiB
   * @param unrepairedBytes what still differed afterwards
   * @param skippedPartitions those whose replicas couldn't be compared
   * @param ranges the first 100 ranges
   */
  public record Comparison(
      long differingBytes, long unrepairedBytes, long skippedPartitions, List<Difference> ranges) {}

  /**
   * A range in which replicas differed.
   *
   * @param copyAt the server of the replica that differed
   * @param offset in the volume, in bytes
   * @param length in bytes
   * @param names the volume and its clones; the difference may be in one of their snapshots
   */
  public record Difference(
      String copyAt, long offset, long length, boolean repaired, List<String> names) {}
}
