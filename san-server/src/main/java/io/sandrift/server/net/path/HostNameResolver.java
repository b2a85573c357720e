package io.sandrift.server.net.path;

import io.netty.util.NetUtil;
import io.sandrift.load.task.Worker;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves host names for the path monitor without blocking it. Names are looked up again in each
 * round of pings, so the addresses are as fresh as those that connections get from Java's cache. It
 * is used by one thread; the lookups run on the thread {@code paths-dns}.
 */
final class HostNameResolver implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(HostNameResolver.class);

  interface Resolver {
    InetAddress resolve(String name) throws UnknownHostException;
  }

  private static final class Name {
    volatile String address = "";
    CompletableFuture<?> lookUp = CompletableFuture.completedFuture(null);
    boolean isInUse;
  }

  private final Resolver resolver;
  private final Worker waiting = new Worker("paths-dns");
  private final Map<String, Name> names = new HashMap<>();

  HostNameResolver(Resolver resolver) {
    this.resolver = resolver;
  }

  /** Returns the host itself if it is an IP address, or a name that has none so far. */
  String addressOf(String host) {
    if (NetUtil.createInetAddressFromIpAddressString(host) != null) {
      return host;
    }
    Name name = names.computeIfAbsent(host, first -> new Name());
    String known = name.address;
    name.isInUse = true;
    if (name.lookUp.isDone()) {
      name.lookUp = waiting.submit(() -> lookUp(host, name));
    }
    return known.isEmpty() ? host : known;
  }

  /**
   * Forgets the names that weren't asked for. A server may return at another address, and the
   * silence of its old one must not count as a fault.
   */
  void endRound() {
    names.values().removeIf(name -> !name.isInUse);
    names.values().forEach(name -> name.isInUse = false);
  }

  /** A failure keeps the last address, since the name server may be behind the faulty link. */
  private void lookUp(String host, Name name) {
    try {
      name.address = resolver.resolve(host).getHostAddress();
    } catch (UnknownHostException e) {
      if (name.address.isEmpty()) {
        name.address = host;
        LOG.warn("The path to {} isn't watched while that name has no address", host);
      }
    }
  }

  @Override
  public void close() {
    waiting.close();
  }
}
