package io.sandrift.server.iscsi.portal.group;

import io.sandrift.server.net.LinuxSocket;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A floating IP address that this server adds to a network interface with a lifetime of a few
 * seconds, and keeps renewing. If the process is killed or hangs, the kernel removes the address by
 * itself. Linux only.
 */
public final class LeasedAddress implements FloatingAddress {

  private static final Logger LOG = LoggerFactory.getLogger(LeasedAddress.class);

  private static final Duration LIFETIME = Duration.ofSeconds(3);
  private static final Duration RENEWAL = Duration.ofMillis(750);

  /**
   * For this long the previous holder's kernel may still answer for the address, so announcements
   * are repeated at every poll.
   */
  private static final Duration CONTESTED = LIFETIME.plusSeconds(1);

  /** Between announcements after that, for neighbours that were out of reach. */
  private static final Duration REMINDER = Duration.ofSeconds(5);

  private static final long NET_ADMIN_AND_NET_RAW = (1L << 12) | (1L << 13);

  private final InetAddress address;
  private final String interfaceName;
  private long takenAt;
  private long renewedAt;
  private long announcedAt;

  private LeasedAddress(InetAddress address, String interfaceName) {
    this.address = address;
    this.interfaceName = interfaceName;
  }

  /**
   * Checks the interface and the permissions now, so that a problem doesn't first show during a
   * failover. Changes nothing.
   *
   * @param interfaceName empty for the one that is in the address's network
   * @throws IOException saying what is missing, and what to do
   */
  public static LeasedAddress on(String interfaceName, InetAddress address) throws IOException {
    String inNetwork = interfaceFor(address);
    String name = interfaceName.isEmpty() ? inNetwork : interfaceName;
    if (name.isEmpty() || NetworkInterface.getByName(name) == null) {
      throw new IOException(
          (name.isEmpty()
                  ? "no interface is in its network"
                  : "no interface '" + name + "' has an address")
              + "; name one in portals.group-interface, or choose another portals.group-mode");
    }
    if (!isPermitted()) {
      throw new IOException(
          "adding it to "
              + name
              + " takes Linux, CAP_NET_ADMIN, CAP_NET_RAW and AF_PACKET; grant them as"
              + " sandrift-server.service does, or choose another portals.group-mode");
    }
    return new LeasedAddress(address, name);
  }

  @Override
  public void take() throws IOException {
    takenAt = System.nanoTime();
    NetworkInterface link = link();
    renew(link);
    announce(link);
  }

  @Override
  public void keep() throws IOException {
    NetworkInterface link = link();
    if (hasPassed(RENEWAL, renewedAt)) {
      renew(link);
    }
    if (!hasPassed(CONTESTED, takenAt) || hasPassed(REMINDER, announcedAt)) {
      announce(link);
    }
  }

  @Override
  public void release() throws IOException {
    NetworkInterface link = NetworkInterface.getByName(interfaceName);
    if (link != null) {
      Netlink.remove(link.getIndex(), address);
    }
  }

  /** ZooKeeper may well be reached by another interface, and would never notice. */
  private NetworkInterface link() throws IOException {
    NetworkInterface link = NetworkInterface.getByName(interfaceName);
    if (link == null || !link.isUp()) {
      throw new IOException("interface " + interfaceName + " is down");
    }
    return link;
  }

  private void renew(NetworkInterface link) throws IOException {
    renewedAt = System.nanoTime();
    Netlink.add(link.getIndex(), address, LIFETIME);
  }

  private void announce(NetworkInterface link) {
    try {
      byte[] mac = link.getHardwareAddress();
      if (mac != null && mac.length == AddressAnnouncement.MAC_BYTES) {
        AddressAnnouncement.of(address, mac).send(link.getIndex());
      }
      announcedAt = System.nanoTime();
    } catch (IOException e) {
      // A full queue, say: no reason to give the address up.
      LOG.debug("{} was not announced; trying again", address, e);
    }
  }

  private static boolean hasPassed(Duration time, long since) {
    return System.nanoTime() - since >= time.toNanos();
  }

  /** The interface in the smallest network that has the address; empty if there is none. */
  private static String interfaceFor(InetAddress address) throws IOException {
    byte[] wanted = address.getAddress();
    String found = "";
    int longest = 0;
    for (NetworkInterface link : NetworkInterface.networkInterfaces().toList()) {
      for (InterfaceAddress own : link.getInterfaceAddresses()) {
        byte[] bytes = own.getAddress().getAddress();
        int prefix = own.getNetworkPrefixLength();
        int hostBits = bytes.length * Byte.SIZE - prefix;
        if (bytes.length != wanted.length || hostBits == 0) {
          continue;
        }
        if (Arrays.equals(bytes, wanted)) {
          throw new IOException(
              "it is this machine's own, on "
                  + link.getName()
                  + "; choose one that no machine has, or set portals.group-mode to none");
        }
        if (prefix > longest
            && new BigInteger(1, bytes).xor(new BigInteger(1, wanted)).bitLength() <= hostBits) {
          found = link.getName();
          longest = prefix;
        }
      }
    }
    return found;
  }

  private static boolean isPermitted() {
    try {
      List<String> status = Files.readAllLines(Path.of("/proc/self/status"));
      new LinuxSocket(LinuxSocket.AF_PACKET).close();
      return status.stream()
          .filter(line -> line.startsWith("CapEff:"))
          .mapToLong(line -> Long.parseUnsignedLong(line.replace("CapEff:", "").strip(), 16))
          .anyMatch(held -> (held & NET_ADMIN_AND_NET_RAW) == NET_ADMIN_AND_NET_RAW);
    } catch (IOException e) {
      LOG.debug("No address can be announced here", e);
      return false;
    }
  }
}
