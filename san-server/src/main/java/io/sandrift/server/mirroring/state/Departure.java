package io.sandrift.server.mirroring.state;

import java.time.Duration;

/**
 * The state of a standby volume that has left its mirror.
 *
 * @param lastPoint the last point that has it, whose snapshot it keeps; empty if none is known
 * @param ageMillis for how long the standby has followed the other site since; see {@link
 *     Retention}
 * @param isHeld whether it stays until an administrator releases it
 * @param hasSuccessor whether a volume of the newest point has taken its place
 */
public record Departure(String lastPoint, long ageMillis, boolean isHeld, boolean hasSuccessor) {

  static Departure after(String lastPoint) {
    return new Departure(lastPoint, 0, false, false);
  }

  Departure olderBy(Duration time) {
    return new Departure(lastPoint, ageMillis + time.toMillis(), isHeld, hasSuccessor);
  }

  Departure held() {
    return new Departure(lastPoint, ageMillis, true, hasSuccessor);
  }

  Departure succeeded(boolean isSo) {
    return new Departure(lastPoint, ageMillis, isHeld, isSo);
  }
}
