package io.sandrift.volume.redundancy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.text.Words;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a volume's missing replicas are the expected effect of a planned server
 * maintenance, or a real problem. No I/O.
 *
 * @param servers the servers that are in maintenance
 */
public record MaintenanceEffect(Set<ServerId> servers) {

  /**
   * Whether the volume serves reads and writes, and lacks copies only at servers in maintenance.
   */
  public boolean explains(Redundancy volume) {
    return !servers.isEmpty()
        && (volume.state() == Redundancy.State.DEGRADED
            || volume.state() == Redundancy.State.REBUILDING)
        && volume.lacking().stream()
            .allMatch(each -> each.copies() + missingHere(each) >= volume.wanted());
  }

  /** What to do about a volume that waits for servers in maintenance, and has no other trouble. */
  public Optional<String> advice(Redundancy volume) {
    Set<ServerId> away = volume.away();
    return !away.isEmpty() && servers.containsAll(away) && explains(volume)
        ? Optional.of(
            "its copies at %s are not rebuilt during the maintenance; 'sandrift server maintenance %s --end' ends that"
                .formatted(Words.listed(away), away.iterator().next()))
        : Optional.empty();
  }

  private long missingHere(PartitionHealth partition) {
    return partition.entry().replicas().stream()
        .filter(server -> servers.contains(server) && partition.at(server) != CopyState.IN_SYNC)
        .count();
  }
}
