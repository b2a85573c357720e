package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.redundancy.Redundancy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How well a volume is protected against the loss of servers and disks.
 *
 * @param copies how many its worst partition has
 * @param away the servers with copies that can't be reached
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

  /** How many partitions have each kind of problem. */
  public record Partitions(int lacking, int unreachable, long surplus, long sharingAZone) {}

  /** What the loss of one more server would do. */
  public record NextLoss(OpenEnum<Redundancy.Loss> effect, String summary) {}

  /**
   * The progress of the copies that are being rebuilt.
   *
   * @param secondsLeft null while the rate is 0
   */
  public record Rebuild(
      long bytesLeft, long bytesPerSecond, @Nullable Long secondsLeft, List<String> servers) {}

  /** Whether the volume has all the copies that it should have. */
  public boolean hasAllCopies() {
    return state.is(Redundancy.State.WHOLE) || state.is(Redundancy.State.SINGLE_COPY);
  }
}
