package io.sandrift.server.disks;

import java.util.Set;

/**
 * One disk, as users see it.
 *
 * @param state ok, draining, drained, removing, missing, hung or failed
 * @param advice what is wrong and what to do; empty if all is well
 * @param volumes how many lineages have a home on it
 */
public record DiskStatus(
    String server,
    String name,
    String path,
    String state,
    String advice,
    long capacityBytes,
    long usedBytes,
    int volumes) {
  /** Whether its copies can't be used. */
  public boolean lacksCopies() {
    return Set.of("missing", "hung", "failed").contains(state);
  }

  public String trouble() {
    return "disk %s:%s is %s: %s".formatted(server, name, state, advice);
  }
}
