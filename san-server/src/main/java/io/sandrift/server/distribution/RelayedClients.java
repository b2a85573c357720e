package io.sandrift.server.distribution;

import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerRpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Maps relayed connections to their clients, so that network rules apply to the client and not the
 * relay. The relaying server announces the client over the authenticated peer connection before it
 * sends the first byte. A client can't make this claim itself.
 *
 * <p>Safe for all threads.
 */
final class RelayedClients {

  /** How long an announcement is kept. The client's first request follows it at once. */
  private static final Duration ANNOUNCEMENT_LIFETIME = Duration.ofSeconds(10);

  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(1);
  private static final int MAX_CONNECTIONS = 10_000;

  private final DistributionEnvironment environment;
  private final PeerRpc rpc;
  private final Clock clock;

  /** Guarded by itself. */
  private final Map<InetSocketAddress, Client> clients = BoundedMaps.map(MAX_CONNECTIONS);

  private record Client(InetAddress address, Instant expires) {}

  RelayedClients(DistributionEnvironment environment, PeerRpc rpc, Clock clock) {
    this.environment = environment;
    this.rpc = rpc;
    this.clock = clock;
    rpc.serve(
        DistributionMessages.CARRIES,
        (from, announcement) -> CompletableFuture.completedFuture(remember(announcement)));
  }

  /** As {@link io.sandrift.server.iscsi.ClientDistribution#announceRelay}. */
  CompletableFuture<Void> announce(
      TargetAddress to, InetSocketAddress connection, InetAddress client) {
    Optional<ServerId> destination =
        environment.members().stream()
            .filter(server -> environment.portals(server).contains(to))
            .findFirst();
    if (destination.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    DistributionMessages.RelayedConnection announcement =
        new DistributionMessages.RelayedConnection(
            connection.getAddress().getHostAddress(),
            connection.getPort(),
            client.getHostAddress());
    return rpc.ask(destination.get(), DistributionMessages.CARRIES, announcement, RPC_TIMEOUT)
        .handle((done, failure) -> null);
  }

  /** Returns the address of a connection's client, and forgets it. */
  InetAddress of(InetSocketAddress connection) {
    Client found;
    synchronized (clients) {
      found = clients.remove(connection);
    }
    return found == null || found.expires().isBefore(clock.instant())
        ? connection.getAddress()
        : found.address();
  }

  private DistributionMessages.Done remember(DistributionMessages.RelayedConnection announcement) {
    try {
      InetSocketAddress connection =
          new InetSocketAddress(numeric(announcement.host()), announcement.port());
      Client client =
          new Client(numeric(announcement.client()), clock.instant().plus(ANNOUNCEMENT_LIFETIME));
      synchronized (clients) {
        clients.put(connection, client);
      }
      return DistributionMessages.Done.OK;
    } catch (UnknownHostException | IllegalArgumentException e) {
      return new DistributionMessages.Done(false, "no address: " + e.getMessage());
    }
  }

  /** Never queries DNS: accepts only IPv4 and IPv6 literals. */
  private static InetAddress numeric(String address) throws UnknownHostException {
    if (!address.matches("[0-9.]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*(%[\\w.-]+)?")) {
      throw new UnknownHostException(address);
    }
    return InetAddress.getByName(address);
  }
}
