package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.catalog.Burst;
import io.sandrift.volume.catalog.Limits;
import io.sandrift.volume.catalog.VolumeProperty;

/** The {@link Limits} of a volume or a service class. A number that is 0 is not set. */
public record LimitsView(int maxIops, long maxBytesPerSecond, String burst, int minIops) {

  public static LimitsView of(Limits limits) {
    return new LimitsView(
        limits.maxIops(), limits.maxBytesPerSecond(), limits.burst().toString(), limits.minIops());
  }

  /** The value of one of {@link VolumeProperties#LIMITS}, for display. */
  public String shown(VolumeProperty property) {
    return property.format(AnswerJson.write(this).path(property.field()));
  }

  /** Whether it allows bursts, although there is no maximum to exceed. */
  public boolean hasUselessBurst() {
    return maxIops == 0
        && maxBytesPerSecond == 0
        && !burst.isEmpty()
        && !burst.equals(Burst.NONE.toString());
  }
}
