package io.sandrift.volume.api.repartition;

import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanJson;
import io.sandrift.volume.repartition.ServerEffect;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A repartition {@link Plan}. Its JSON can be saved and run later, so it has the format of {@link
 * PlanJson}.
 *
 * @param leastBytes the fewest bytes that lead to the same end
 * @param expectedBytesPerSecond only for a plan that was just computed; 0 if nothing was copied yet
 * @param expectedSeconds only for such a plan, and only if the rate is known
 */
public record PlanView(
    int format,
    String purpose,
    long bytes,
    long leastBytes,
    List<MoveRow> moves,
    List<ServerEffect> servers,
    @Nullable Long expectedBytesPerSecond,
    @Nullable Long expectedSeconds) {

  /** A {@link Move}. */
  public record MoveRow(
      String volume, String volumeId, int partition, String from, String to, long bytes) {
    static MoveRow of(Move move) {
      return new MoveRow(
          move.volume().value(),
          move.volumeId().toString(),
          move.partition(),
          move.from().value(),
          move.to().value(),
          move.bytes());
    }
  }

  public static PlanView of(Plan plan) {
    return of(plan, null, null);
  }

  /** A plan with the time that it would take at that rate. */
  public static PlanView estimated(Plan plan, double bytesPerSecond) {
    return of(
        plan,
        Math.round(bytesPerSecond),
        plan.duration(bytesPerSecond).map(Duration::toSeconds).orElse(null));
  }

  private static PlanView of(Plan plan, @Nullable Long bytesPerSecond, @Nullable Long seconds) {
    return new PlanView(
        PlanJson.FORMAT,
        plan.purpose(),
        plan.bytes(),
        plan.leastBytes(),
        plan.moves().stream().map(MoveRow::of).toList(),
        plan.effects(),
        bytesPerSecond,
        seconds);
  }
}
