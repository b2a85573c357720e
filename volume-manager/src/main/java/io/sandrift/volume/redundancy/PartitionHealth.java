package io.sandrift.volume.redundancy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Derives the state of each replica of one partition from the partition's map entry and the
 * servers' reports.
 *
 * @param reports the reports of all servers that answered
 */
public record PartitionHealth(
    int number, PartitionState entry, Map<ServerId, VolumeReplicaReport> reports) {

  /**
   * Whether some server is acting as the partition's primary. That server may know a newer entry.
   */
  public boolean hasPrimary() {
    if (entry.isBlank() && isUsable(entry.primary())) {
      return true; // it becomes the primary as soon as the volume is used
    }
    // A primary with a failed disk hands over at its first error, if another replica is in sync.
    if (hasFailed(entry.primary()) && entry.inSync().stream().noneMatch(this::isUsable)) {
      return false;
    }
    return (answers(entry.primary()) && reported(entry.primary()).isEmpty())
        || entry.replicas().stream()
            .anyMatch(
                server ->
                    reported(server).filter(VolumeReplicaReport.Replica::leading).isPresent());
  }

  /**
   * Whether the partition has a primary, or will get one without an administrator. A replica that
   * may have lost unflushed writes becomes the primary only once it has reached all others of the
   * in-sync set.
   */
  public boolean canHavePrimary() {
    return hasPrimary()
        || copies() > 0
        || (!having(CopyState.UNSURE).isEmpty() && absentMembers().isEmpty());
  }

  /**
   * Whether the partition can safely lose one server's copy. Even a stale copy may be the last one,
   * unless the primary reports that its own works.
   */
  public boolean survivesLossOf(ServerId server) {
    return !entry.inSync().contains(server)
        && hasPrimary()
        && at(entry.primary()) == CopyState.IN_SYNC;
  }

  /**
   * Whether a replica is being moved, and none of the in-sync set has failed, so that the primary
   * role is handed over within moments.
   */
  boolean isHandingOver(int wanted) {
    return entry.replicas().size() > wanted && copies() == entry.inSync().size();
  }

  public CopyState at(ServerId server) {
    if (!answers(server)) {
      return CopyState.AWAY;
    }
    if (hasFailed(server)) {
      return CopyState.FAILED;
    }
    boolean isMember = entry.inSync().contains(server);
    if (isMember && (hasPrimary() || entry.isBlank())) {
      // Trust the map: an active primary removes every other replica from the in-sync set if it is
      // out of sync, and reports lag a little.
      return CopyState.IN_SYNC;
    }
    Optional<VolumeReplicaReport.Replica> reported = reported(server);
    if (!entry.replicas().contains(server)
        || reported.filter(replica -> replica.lastInSync() == 0).isPresent()) {
      return CopyState.EMPTY;
    }
    if (!isMember) {
      return CopyState.STALE;
    }
    return reported.filter(VolumeReplicaReport.Replica::unsure).isPresent()
        ? CopyState.UNSURE
        : CopyState.IN_SYNC;
  }

  /** The replicas in that state. */
  List<ServerId> having(CopyState state) {
    return entry.replicas().stream().filter(server -> at(server) == state).toList();
  }

  /** How many are in sync, and answer. */
  int copies() {
    return count(CopyState.IN_SYNC);
  }

  int count(CopyState state) {
    int count = 0;
    for (ServerId server : entry.replicas()) {
      count += at(server) == state ? 1 : 0;
    }
    return count;
  }

  /** The members of the in-sync set that don't answer, or have failed. */
  List<ServerId> absentMembers() {
    return entry.inSync().stream().filter(server -> !isUsable(server)).toList();
  }

  /** The replicas whose server works, but can't reach the disk that may have the copy. */
  List<ServerId> lackingADisk() {
    return entry.replicas().stream()
        .filter(server -> lacksADisk(server) || absentDisks(server).partitions().contains(number))
        .toList();
  }

  VolumeReplicaReport.AbsentDisks absentDisks(ServerId server) {
    return reports.getOrDefault(server, VolumeReplicaReport.NOTHING).absent();
  }

  /** The slow replicas that get no writes until they are replaced. */
  public List<ServerId> excludedAsSlow() {
    Set<String> named =
        reported(entry.primary()).map(VolumeReplicaReport.Replica::aside).orElse(Set.of());
    return entry.replicas().stream()
        .filter(server -> named.contains(server.value()) && !entry.inSync().contains(server))
        .toList();
  }

  /** The replicas that catch up with a primary. */
  List<ServerId> joining() {
    return entry.replicas().stream()
        .filter(server -> !excludedAsSlow().contains(server))
        .filter(server -> isUsable(server) && !entry.inSync().contains(server) && hasPrimary())
        .filter(
            server ->
                !reports
                    .getOrDefault(entry.primary(), VolumeReplicaReport.NOTHING)
                    .findsNoSpaceAt(server))
        .toList();
  }

  /**
   * The replicas that lack data which a running server has. For servers that don't answer, the map
   * decides.
   */
  List<ServerId> behind(Set<ServerId> running) {
    if (!canHavePrimary()
        && entry.inSync().stream().noneMatch(each -> running.contains(each) && !answers(each))) {
      return List.of();
    }
    return entry.replicas().stream()
        .filter(
            each -> answers(each) ? at(each) != CopyState.IN_SYNC : !entry.inSync().contains(each))
        .toList();
  }

  /**
   * The bytes still to be copied to reach this many replicas; the size of a replica whose resync
   * hasn't begun is estimated.
   */
  long bytesToCopy(int wanted) {
    int notBegun = Math.max(0, Math.min(wanted, reports.size()) - copies() - joining().size());
    return reported(entry.primary()).map(VolumeReplicaReport.Replica::bytesToCopy).orElse(0L)
        + notBegun
            * reports.getOrDefault(entry.primary(), VolumeReplicaReport.NOTHING).partitionBytes();
  }

  /** The size of the volume's partitions, by the server whose copies are largest. */
  public long meanBytes() {
    return reports.values().stream().mapToLong(VolumeReplicaReport::storedBytes).max().orElse(0);
  }

  /** The last epoch at which a server's copy was in sync; 0 if it doesn't say. */
  long lastInSync(ServerId server) {
    return reported(server).map(VolumeReplicaReport.Replica::lastInSync).orElse(0L);
  }

  private boolean isUsable(ServerId server) {
    return answers(server) && !hasFailed(server);
  }

  private boolean hasFailed(ServerId server) {
    return reports.getOrDefault(server, VolumeReplicaReport.NOTHING).fault() != null
        || lacksADisk(server);
  }

  private boolean lacksADisk(ServerId server) {
    return reports.getOrDefault(server, VolumeReplicaReport.NOTHING).lost().contains(number);
  }

  private boolean answers(ServerId server) {
    return reports.containsKey(server);
  }

  private Optional<VolumeReplicaReport.Replica> reported(ServerId server) {
    return entry.isReplicated()
        ? Optional.ofNullable(
            reports.getOrDefault(server, VolumeReplicaReport.NOTHING).replicas().get(number))
        : Optional.empty();
  }
}
