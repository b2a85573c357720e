package io.sandrift.server.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The network link over which this server reaches the other servers. Any thread may read its
 * counters.
 */
public interface OwnLink {

  /** The bytes received, and those sent, since some earlier time. Empty if they can't be read. */
  List<Long> bytes();

  /** In bits per second; 0 if it is unknown. */
  long speed();

  /** Whether that speed is as certain as one that an administrator has set. */
  default boolean isSpeedSet() {
    return false;
  }

  /** Whether the hosts use this link too. */
  boolean carriesHosts();

  /**
   * Finds the interface that has the peer address. Empty for loopback, where all servers of a
   * machine would count each other's traffic.
   */
  static Optional<OwnLink> find(String peerHost, Collection<String> portalHosts) {
    return interfaceOf(peerHost)
        .map(
            name ->
                new Interface(
                    name,
                    portalHosts.stream()
                        .flatMap(host -> interfaceOf(host).stream())
                        .anyMatch(name::equals)));
  }

  private static Optional<String> interfaceOf(String host) {
    try {
      NetworkInterface found = NetworkInterface.getByInetAddress(InetAddress.getByName(host));
      return found == null || found.isLoopback() ? Optional.empty() : Optional.of(found.getName());
    } catch (IOException unknown) {
      return Optional.empty();
    }
  }

  /** A network interface. Linux counts its traffic, so the data path doesn't have to. */
  record Interface(String name, boolean carriesHosts) implements OwnLink {
    private static final long BITS_PER_MEGABIT = 1_000_000;

    @Override
    public List<Long> bytes() {
      try {
        return List.of(read("statistics/rx_bytes"), read("statistics/tx_bytes"));
      } catch (IOException gone) {
        return List.of();
      }
    }

    @Override
    public long speed() {
      try {
        return Math.max(0, read("speed")) * BITS_PER_MEGABIT;
      } catch (IOException notReported) {
        return 0;
      }
    }

    private long read(String file) throws IOException {
      return Long.parseLong(Files.readString(Path.of("/sys/class/net", name, file)).strip());
    }
  }
}
