package io.sandrift.server.recovery.rebuild;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.text.Words;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The preview of {@code sandrift cluster recover}: what it would do to each server and volume, and
 * what prevents it.
 *
 * @param reason why something is to be done; empty if nothing is
 * @param obstacle why it can't be done now, and what to do; empty if it can
 */
public record RecoveryPreview(
    State state,
    String reason,
    Map<ServerId, ServerState> servers,
    Map<VolumeName, VolumeState> volumes,
    String obstacle) {
  /** How the catalog in ZooKeeper stands. */
  public enum State {
    CURRENT,
    /** No disk contradicts it, but some servers haven't checked it. */
    UNCONFIRMED,
    /** It is empty, or older than a disk. */
    OUTDATED
  }

  /** A server's part in the recovery. */
  public enum ServerState {
    ANSWERS,
    /** It must be started, or declared off. */
    MISSING,
    /** It was declared off. */
    OFF,
    /** It answers, but its disk is old, new or damaged. Its replicas are declared lost. */
    OLD_DISK
  }

  /** How sure a volume's recovery is. */
  public enum VolumeState {
    /** Nothing is lost. */
    DECIDED,
    /** A server that doesn't count may have newer data. */
    UNDECIDED,
    /** It was changed while ZooKeeper was old. Those changes are lost. */
    CONFLICT,
    /** It stays closed until more servers have checked ZooKeeper. */
    WAITING
  }

  /** The volumes that may lose something. */
  public List<VolumeName> atRisk() {
    return volumes.entrySet().stream()
        .filter(
            volume ->
                volume.getValue() == VolumeState.UNDECIDED
                    || volume.getValue() == VolumeState.CONFLICT)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** The obstacle that servers are missing; empty if none is. */
  static String missing(Map<ServerId, ServerState> servers) {
    List<String> missing =
        servers.entrySet().stream()
            .filter(server -> server.getValue() == ServerState.MISSING)
            .map(server -> server.getKey().value())
            .toList();
    return missing.isEmpty()
        ? ""
        : "no answer from %s; start what is missing, or switch it off for good and repeat with --is-off %s"
            .formatted(Words.listed(missing), String.join(",", missing));
  }

  /** The obstacle that these servers are wrongly declared off. */
  static String notOff(Collection<ServerId> servers) {
    return "--is-off names "
        + Words.listed(servers)
        + ", but only servers of this cluster that don't answer can be off; see 'sandrift cluster recover'";
  }
}
