package io.sandrift.volume.api.monitoring;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.MissingServer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The space of the running servers, and the time until they are full.
 *
 * @param savedBytes what compression saves; null if nothing
 * @param overcommitPercent the setting {@code store.overcommit}
 * @param missing the servers that gave no forecast
 * @param fullFirst the server that is full first, whose forecast stands for the cluster; null if
 *     none is filling
 * @param growth that server's
 * @param writable what hosts can still write before a server is 90 % full, for each number of
 *     copies in use
 */
public record CapacityView(
    @JsonUnwrapped Bytes space,
    @Nullable Long savedBytes,
    int overcommitPercent,
    List<Server> servers,
    List<MissingServer> missing,
    @Nullable String fullFirst,
    @JsonUnwrapped @Nullable Growth growth,
    List<Writable> writable,
    List<String> warnings) {

  /**
   * The space of the cluster, of a server, or of a server's disks of one class.
   *
   * @param capacityBytes used and free space
   * @param usedBytes with copies and snapshots
   * @param promisedBytes the provisioned space: what volumes and their copies take when full
   */
  public record Bytes(long capacityBytes, long usedBytes, long freeBytes, long promisedBytes) {}

  /**
   * How fast free space shrinks.
   *
   * @param growthBytesPerDay how fast free space shrinks; absent in the first minutes
   * @param basisSeconds over how long that was measured
   * @param fullInSeconds null if the space isn't filling
   */
  public record Growth(long growthBytesPerDay, long basisSeconds, @Nullable Long fullInSeconds) {}

  /**
   * One server's space.
   *
   * @param savedBytes what compression saves; null if nothing, or if it didn't answer
   * @param growth null in its first minutes, or if it didn't answer
   * @param classes the same figures for each class of disk, if the server has several; null unless
   *     it has disks of several classes
   */
  public record Server(
      String id,
      @JsonUnwrapped Bytes space,
      @Nullable Long savedBytes,
      @JsonUnwrapped @Nullable Growth growth,
      @Nullable List<OfClass> classes) {}

  /** The space of a server's disks of one class. */
  public record OfClass(
      @JsonUnwrapped Bytes space, String diskClass, @JsonUnwrapped @Nullable Growth growth) {}

  /**
   * How much hosts can still write to volumes with this number of copies.
   *
   * @param bytes with the copies in different zones
   * @param anyZoneBytes if copies may share a zone
   * @param safeBytes so that any one server can still be rebuilt; null unless there are more
   *     servers than copies
   */
  public record Writable(int copies, long bytes, long anyZoneBytes, @Nullable Long safeBytes) {}
}
