package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * The limits and the guaranteed minimum of a volume or a service class. A number that is 0 is not
 * set. {@link LiveProperties} describes the fields.
 */
public record Limits(int maxIops, long maxBytesPerSecond, Burst burst, int minIops) {

  public static final Limits NONE = new Limits(0, 0, Burst.NONE, 0);

  /** The text that users write for a value that is not set. */
  static final String UNSET = "none";

  static final int MAX_IOPS = 100_000_000;

  /** With lower limits, commands would wait nearly as long as the hosts' timeouts. */
  private static final int MIN_IOPS = 10;

  private static final long MIN_BYTES_PER_SECOND = 1_000_000;

  public Limits {
    if (maxIops != 0 && maxIops < MIN_IOPS) {
      throw new IllegalArgumentException(
          "max-iops can't be " + maxIops + ": at least " + MIN_IOPS + ", or none");
    }
    if (maxBytesPerSecond != 0 && maxBytesPerSecond < MIN_BYTES_PER_SECOND) {
      throw new IllegalArgumentException(
          "max-bandwidth can't be "
              + new ByteSize(maxBytesPerSecond)
              + "/s: at least 1MB/s, such as 200MiB/s, or none");
    }
    if (maxIops != 0 && minIops > maxIops) {
      throw new IllegalArgumentException(
          "min-iops "
              + minIops
              + " is more than max-iops "
              + maxIops
              + "; lower --min-iops, or raise --max-iops");
    }
  }

  /**
   * Reads what {@link #json} wrote; a missing field is not set.
   *
   * @throws IllegalArgumentException if a value is not allowed
   */
  public static Limits read(JsonNode object) {
    List<Object> values =
        VolumeProperties.LIMITS.stream().map(property -> property.read(object)).toList();
    return new Limits(
        (int) values.get(0),
        (long) values.get(1),
        Burst.parse((String) values.get(2)),
        (int) values.get(3));
  }

  public ObjectNode json() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("maxIops", maxIops)
        .put("maxBytesPerSecond", maxBytesPerSecond)
        .put("burst", burst.toString())
        .put("minIops", minIops);
  }

  /** Whether commands may have to wait. */
  public boolean hasMaximum() {
    return maxIops > 0 || maxBytesPerSecond > 0;
  }

  /**
   * Returns these limits, with the class's values for those that aren't set. A maximum caps an
   * inherited minimum.
   */
  public Limits orElse(Limits ofClass) {
    int max = maxIops > 0 ? maxIops : ofClass.maxIops;
    int min = minIops > 0 ? minIops : ofClass.minIops;
    return new Limits(
        max,
        maxBytesPerSecond > 0 ? maxBytesPerSecond : ofClass.maxBytesPerSecond,
        burst.equals(Burst.NONE) ? ofClass.burst : burst,
        max > 0 ? Math.min(min, max) : min);
  }
}
