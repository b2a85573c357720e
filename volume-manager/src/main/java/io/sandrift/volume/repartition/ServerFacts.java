package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.space.Fullness.Level;
import java.util.Map;
import java.util.Objects;

/**
 * A live server's weight, space and load, as input for a repartition plan.
 *
 * @param weight its share of partitions relative to other servers, greater than 0
 * @param capacityBytes its store's total capacity
 * @param freeBytes the space available for new extents; reserved space isn't free
 * @param pressure its load, 1.0 being saturated; 0 when unknown
 * @param isDraining whether it is being emptied, so that nothing is to move there
 * @param zone its failure domain; empty if it names none
 * @param roomByClass the bytes that balancing may bring to each class of disk; empty if unknown
 */
public record ServerFacts(
    ServerId id,
    double weight,
    long capacityBytes,
    long freeBytes,
    double pressure,
    boolean isDraining,
    String zone,
    Map<String, Long> roomByClass) {

  public ServerFacts {
    Objects.requireNonNull(id, "id");
    if (!(weight > 0) || Double.isInfinite(weight)) {
      throw new IllegalArgumentException(
          "weight " + weight + " of server " + id + " is not a positive number");
    }
    if (capacityBytes < 0 || freeBytes < 0 || !(pressure >= 0)) {
      throw new IllegalArgumentException("server " + id + " has a negative size or pressure");
    }
  }

  /** The bytes a plan may add to the server, which leaves the hosts their reserve. */
  public long usableBytes() {
    return Math.max(0, freeBytes - Level.RESERVE.headroom(capacityBytes));
  }
}
