package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.redundancy.Redundancy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How well a volume is protected against the loss of servers and disks.
 *
 * @param state the first of these that holds
 * @param copies the fewest copies in sync that any partition has at servers that answer
 * @param advice what an administrator can do
 * @param away the servers with copies that can't be reached
 * @param nextLoss the worst that the loss of one more server would mean
 * @param rebuild while missing copies are being made
 */
public record RedundancyView(
    OpenEnum<Redundancy.State> state,
    int copies,
    int wanted,
    String summary,
    @Nullable String advice,
    Partitions partitions,
    List<String> away,
    NextLoss nextLoss,
    @Nullable Rebuild rebuild) {

  /**
   * How many partitions have each kind of problem.
   *
   * @param lacking with fewer copies than wanted
   * @param unreachable that nobody can lead
   * @param surplus with a replica that is yet to be dropped
   * @param sharingAZone with two copies in one zone
   */
  public record Partitions(int lacking, int unreachable, long surplus, long sharingAZone) {}

  /** What the loss of one more server would do. */
  public record NextLoss(OpenEnum<Redundancy.Loss> effect, String summary) {}

  /**
   * The progress of the copies that are being rebuilt.
   *
   * @param secondsLeft null while the rate is 0
   * @param servers at which they are made
   */
  public record Rebuild(
      long bytesLeft, long bytesPerSecond, @Nullable Long secondsLeft, List<String> servers) {}

  /** Whether the volume has all the copies that it should have. */
  public boolean hasAllCopies() {
    return state.is(Redundancy.State.WHOLE) || state.is(Redundancy.State.SINGLE_COPY);
  }
}
