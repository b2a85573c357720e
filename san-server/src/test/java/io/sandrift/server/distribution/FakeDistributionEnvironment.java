package io.sandrift.server.distribution;

import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.Pressure;
import io.sandrift.load.service.IntakeClaim;
import io.sandrift.load.service.NodeIntake;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ReservedLoad;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.iscsi.session.SessionIdentity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A fake {@link DistributionEnvironment} with some other registered servers, and no load unless the
 * test sets it.
 */
final class FakeDistributionEnvironment implements DistributionEnvironment {

  static final ServerId SELF = new ServerId("server-a");

  final List<ReservedLoad> expected = new ArrayList<>();
  SystemLoad load = SystemLoad.EMPTY;

  /** The servers that this server's control process reports; empty without a control process. */
  List<ServerId> besides = List.of();

  /** The intake that the node's list names when asked. */
  @Nullable ServerId names;

  /** Whether the other servers' processes are running, even if they don't answer. */
  boolean isRunning;

  /** What ZooKeeper says of every nexus's last login. */
  CompletableFuture<Optional<ServerId>> lastLogin =
      CompletableFuture.completedFuture(Optional.empty());

  OtherLogins otherLogins = OtherLogins.ACCEPTED;
  boolean isRegistered;
  boolean holdsReserve;
  Map<String, String> hostZones = Map.of();
  final List<IntakeClaim> claims = new ArrayList<>();
  private final List<ServerId> others;

  FakeDistributionEnvironment(ServerId... others) {
    this.others = List.of(others);
  }

  @Override
  public OtherLogins loginsElsewhere(SessionIdentity session) {
    return otherLogins;
  }

  @Override
  public ServerId self() {
    return SELF;
  }

  @Override
  public List<ServerId> members() {
    List<ServerId> all = new ArrayList<>(others);
    all.add(SELF);
    return all;
  }

  @Override
  public CompletableFuture<Optional<ServerId>> serverOfLogin(SessionIdentity login) {
    return lastLogin;
  }

  @Override
  public boolean holdsReserve(SessionIdentity session) {
    return holdsReserve;
  }

  @Override
  public boolean isRegistered(SessionIdentity session) {
    return isRegistered;
  }

  /** Each server is a zone of its own. */
  @Override
  public String zoneOf(ServerId server) {
    return server.value();
  }

  @Override
  public String zoneOfHost(String host) {
    return hostZones.getOrDefault(host, "");
  }

  @Override
  public List<TargetAddress> portals(ServerId server) {
    return members().contains(server) ? List.of(new TargetAddress("127.0.0.1", 3260)) : List.of();
  }

  @Override
  public Set<String> services(ServerId server) {
    return Set.of();
  }

  @Override
  public String node(ServerId server) {
    return server.value();
  }

  @Override
  public Set<ServerId> instances(ServerId server) {
    return besides.contains(server) ? Set.copyOf(besides) : Set.of(server);
  }

  @Override
  public CompletableFuture<Boolean> hasEnded(ServerId server) {
    return CompletableFuture.completedFuture(!isRunning);
  }

  @Override
  public CompletableFuture<Optional<NodeIntake>> enterInNode(IntakeClaim claim) {
    if (besides.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    claims.add(claim);
    return CompletableFuture.completedFuture(
        Optional.of(new NodeIntake(claim.service(), names, claim.epoch())));
  }

  @Override
  public double rating(ServerId server) {
    return 1;
  }

  @Override
  public SystemLoad load() {
    return load;
  }

  /** Makes all servers idle, with their last sample received at the given time. */
  void hearAll(Instant now) {
    hear(now, false);
  }

  /** As {@link #hearAll}, and this server takes no new clients. */
  void leave(Instant now) {
    hear(now, true);
  }

  private void hear(Instant now, boolean isLeaving) {
    load =
        SystemLoad.of(
            now,
            members().stream()
                .map(
                    id ->
                        new ServerLoad(
                            id,
                            Liveness.ALIVE,
                            isLeaving && id.equals(SELF),
                            Set.of(),
                            null,
                            Pressure.NONE,
                            0,
                            now))
                .toList());
  }

  @Override
  public void expect(ReservedLoad session) {
    expected.add(session);
  }

  @Override
  public void cancelExpected(String session) {}

  @Override
  public Map<ServerId, Double> locality(String targetName) {
    return Map.of();
  }
}
