package io.sandrift.volume.api.monitoring;

import java.util.List;

/**
 * What the loss of a server, a disk or a zone would do.
 *
 * @param stopped the volumes that would lose data
 * @param writesWait the volumes that would fall below min-in-sync
 * @param notRebuilt the volumes that would keep too few copies
 * @param servers those that would remain
 * @param without the server, disk or zone
 * @param waitsForRemoval whether so many servers are lost that only their removal starts the
 *     rebuild
 * @param lostServers including those that are down already
 */
public record LossView(
    List<String> stopped,
    List<String> writesWait,
    List<String> notRebuilt,
    long copiedBytes,
    List<Server> servers,
    String without,
    boolean waitsForRemoval,
    List<String> lostServers) {

  /**
   * A remaining server's space, now and after the rebuild.
   *
   * @param usedBytesAfter after the rebuild
   */
  public record Server(String id, long capacityBytes, long usedBytes, long usedBytesAfter) {}
}
