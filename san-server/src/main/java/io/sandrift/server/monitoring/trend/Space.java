package io.sandrift.server.monitoring.trend;

import io.sandrift.volume.space.Fullness;
import java.util.Collection;

/**
 * The capacity, used space and provisioned space of one server, or of several together. Without
 * capacity, as when disks are missing, it counts as neither full nor overcommitted.
 */
public record Space(long capacityBytes, long usedBytes, long promisedBytes) {
  public static Space total(Collection<Space> servers, long promisedBytes) {
    return new Space(
        servers.stream().mapToLong(Space::capacityBytes).sum(),
        servers.stream().mapToLong(Space::usedBytes).sum(),
        promisedBytes);
  }

  public long freeBytes() {
    return fullness().freeBytes();
  }

  Fullness fullness() {
    return new Fullness(capacityBytes, usedBytes);
  }

  double provisionedPercent() {
    return capacityBytes == 0 ? 0 : 100.0 * promisedBytes / capacityBytes;
  }
}
