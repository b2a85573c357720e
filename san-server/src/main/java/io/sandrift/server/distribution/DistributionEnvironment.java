package io.sandrift.server.distribution;

import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.service.IntakeClaim;
import io.sandrift.load.service.NodeIntake;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ReservedLoad;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.distribution.policy.NodeTopology;
import io.sandrift.server.iscsi.session.SessionIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * What client distribution needs to know from the rest of the server: the cluster's members, their
 * load, portals, zones and network faults. Implementations are thread-safe and never block.
 */
public interface DistributionEnvironment extends NodeTopology {

  ServerId self();

  /** All servers that are registered now, including this server. */
  List<ServerId> members();

  default List<ServerId> othersAmong(List<ServerId> servers) {
    return servers.stream().filter(server -> !server.equals(self())).toList();
  }

  /** What the other servers' settings would say to the next login of a session of this server. */
  default OtherLogins loginsElsewhere(SessionIdentity session) {
    return OtherLogins.ACCEPTED;
  }

  /** Whether a session is about to be closed anyway, as when its host is being detached. */
  default boolean isBeingEnded(SessionIdentity session) {
    return false;
  }

  /**
   * Whether a host that connected through the given portal can't reach any portal of the server.
   */
  default boolean isOutOfReach(ServerId server, TargetAddress reached) {
    return false;
  }

  /** Whether a fault of the network makes a server worse than others for the host at an address. */
  default boolean isBadFor(String host, ServerId server) {
    return false;
  }

  /** Whether a server gets so little processor time that a login there takes many seconds. */
  default boolean isStarved(ServerId server) {
    return false;
  }

  /** The server on the machine of the host at an address. */
  default Optional<ServerId> serverAt(String host) {
    return Optional.empty();
  }

  /** A server's zone; empty if it has none. */
  default String zoneOf(ServerId server) {
    return "";
  }

  /** The zone of the host at an address; empty if it has none. */
  default String zoneOfHost(String host) {
    return "";
  }

  /** Tells a listener of each server that registers from now on, on any thread. */
  default void onNewMember(Runnable listener) {}

  /**
   * Records an intake in the list that this machine's control process keeps, before the intake is
   * announced.
   *
   * @return the list's resulting entry; empty if no control process keeps a list. Completes within
   *     a few seconds, on any thread, and never fails
   */
  default CompletableFuture<Optional<NodeIntake>> enterInNode(IntakeClaim claim) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /**
   * Whether a server's process has certainly ended, although the server is still registered.
   *
   * @return completes within a few seconds, on any thread, and never fails; false if in doubt
   */
  default CompletableFuture<Boolean> hasEnded(ServerId server) {
    return CompletableFuture.completedFuture(false);
  }

  /**
   * The server at which a login's nexus has logged in last; empty if it has logged out since.
   *
   * @return completes on any thread; fails if ZooKeeper can't tell
   */
  CompletableFuture<Optional<ServerId>> serverOfLogin(SessionIdentity login);

  /** Whether the nexus of a session at this server has registered a key for this target port. */
  default boolean isRegistered(SessionIdentity session) {
    return false;
  }

  /** Whether a session at this server holds a SCSI RESERVE, which would end with it. */
  default boolean holdsReserve(SessionIdentity session) {
    return false;
  }

  /** Where initiators and relays reach a server; none when it isn't registered. */
  List<TargetAddress> portals(ServerId server);

  /** Whether clients can be sent to the server. */
  default boolean isAlive(ServerId server) {
    ServerLoad load = load().find(server);
    return !portals(server).isEmpty() && (load == null || load.liveness() == Liveness.ALIVE);
  }

  /** The types of service that a server serves; empty means all. */
  Set<String> services(ServerId server);

  /** This server's view of the system's load. */
  SystemLoad load();

  /** Counts a session's load at the server to which it was sent, before it arrives. */
  void expect(ReservedLoad session);

  /** Stops counting a session that is no longer expected. */
  void cancelExpected(String session);

  /**
   * For each server, the share of the target's partitions of which it is the primary; empty when
   * unknown.
   */
  Map<ServerId, Double> locality(String targetName);

  /** The home server of the target's volume, if it has one. */
  default Optional<ServerId> homeServer(String targetName) {
    return Optional.empty();
  }

  /** The longest encoded sample that a request carries; see {@code SampleJson}. */
  int MAX_SAMPLE_BYTES = 16 << 10;

  /** This server's own latest sample, fresher than the gossip; empty before the first. */
  default Optional<Sample> ownSample() {
    ServerLoad own = load().find(self());
    return own == null ? Optional.empty() : Optional.ofNullable(own.sample());
  }
}
