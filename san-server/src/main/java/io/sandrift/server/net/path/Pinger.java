package io.sandrift.server.net.path;

import io.sandrift.server.net.LinuxSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Pings one address (RFC 792, RFC 4443). The other machine's kernel answers, so a process that is
 * busy or hangs isn't taken for a fault of the network. Never blocks; for one thread.
 */
final class Pinger implements AutoCloseable {

  /** An answer may take this many rounds, since a full link isn't a faulty one. */
  static final int TIMEOUT_ROUNDS = 3;

  private static final short AF_INET = 2;
  private static final short AF_INET6 = 10;
  private static final int ICMP = 1;
  private static final int ICMP6 = 58;
  private static final int HEADER_BYTES = 8;
  private static final int SMALL_BYTES = HEADER_BYTES + Long.BYTES;
  private static final int MAX_READS = 256;

  /**
   * This many pings in a row under new ids go unanswered behind a firewall, and seldom by chance.
   */
  private static final int NEW_IDS = 3;

  private final boolean isV6;
  private final byte[] to;
  private final int largeBytes;
  private final LinuxSocket socket;
  private final Set<Long> unanswered = new HashSet<>();

  /** Random, since a raw socket also gets the answers to other programs. */
  private final long first = ThreadLocalRandom.current().nextLong();

  private long next = first;
  private boolean hasJustMissedLarge;

  /**
   * Has sent one ping under a new id. The kernel may choose the id, and does so for each socket.
   */
  private @Nullable LinuxSocket newcomer;

  private long newcomersPing;
  private int missedNewcomers;

  /**
   * @throws IOException if this process may not ping, or has no route there
   */
  Pinger(InetAddress address, int mtu) throws IOException {
    byte[] ip = address.getAddress();
    isV6 = ip.length > 4;
    largeBytes = mtu - (isV6 ? 40 : 20);
    short family = isV6 ? AF_INET6 : AF_INET;
    to = LinuxSocket.struct(isV6 ? 28 : 16).putShort(family).put(isV6 ? 8 : 4, ip).array();
    socket = connect();
  }

  private LinuxSocket connect() throws IOException {
    LinuxSocket opened = isV6 ? open(AF_INET6, ICMP6) : open(AF_INET, ICMP);
    try {
      opened.connect(to);
    } catch (IOException e) {
      opened.close();
      throw e;
    }
    return opened;
  }

  /** The first kind needs net.ipv4.ping_group_range, and the second CAP_NET_RAW. */
  private static LinuxSocket open(short family, int protocol) throws IOException {
    try {
      return new LinuxSocket(family, LinuxSocket.SOCK_DGRAM, protocol);
    } catch (IOException e) {
      return new LinuxSocket(family, LinuxSocket.SOCK_RAW, protocol);
    }
  }

  /** Pings again, and returns what came of the round whose time is up. */
  Optional<PathQuality.Answers> nextRound() {
    unanswered.removeAll(receive(socket));
    if ((next - first) % (2 * TIMEOUT_ROUNDS) == 0) {
      pingAsNewcomer();
    }
    hasJustMissedLarge = unanswered.contains(next - 1) && !unanswered.contains(next - 2);
    long due = next - 2 * TIMEOUT_ROUNDS;
    send(SMALL_BYTES);
    send(largeBytes);
    return due - first < 0
        ? Optional.empty()
        : Optional.of(
            new PathQuality.Answers(!unanswered.remove(due), !unanswered.remove(due + 1)));
  }

  int largeBytes() {
    return largeBytes;
  }

  /** Whether only the small ping of the last round is answered so far. */
  boolean hasJustMissedLarge() {
    return hasJustMissedLarge;
  }

  /**
   * Whether a server that starts now would get answers too. A stateful firewall that is turned on
   * keeps passing the pings of a known id, and drops all others.
   */
  boolean answersNewcomers() {
    return missedNewcomers < NEW_IDS;
  }

  private void pingAsNewcomer() {
    if (newcomer != null) {
      missedNewcomers = receive(newcomer).contains(newcomersPing) ? 0 : missedNewcomers + 1;
      newcomer.close();
      newcomer = null;
    }
    try {
      newcomer = connect();
      newcomersPing = ThreadLocalRandom.current().nextLong();
      send(newcomer, (short) newcomersPing, newcomersPing, SMALL_BYTES);
    } catch (IOException e) {
      // Without a route, the other pings fail too.
    }
  }

  private void send(int bytes) {
    unanswered.add(next);
    send(socket, (short) first, next++, bytes);
  }

  private void send(LinuxSocket from, short id, long number, int bytes) {
    ByteBuffer ping = ByteBuffer.allocate(bytes).put(0, (byte) (isV6 ? 128 : 8));
    ping.putShort(4, id).putShort(6, (short) number).putLong(HEADER_BYTES, number);
    int sum = 0;
    for (int at = 0; at < SMALL_BYTES; at += 2) {
      sum += ping.getChar(at);
    }
    try {
      from.send(ping.putShort(2, (short) ~(sum % 0xffff)).array(), to);
    } catch (IOException e) {
      // It stays unanswered.
    }
  }

  /** Returns the numbers of the pings whose answers have come. */
  private Set<Long> receive(LinuxSocket from) {
    Set<Long> answered = new HashSet<>();
    try {
      for (int i = 0; i < MAX_READS; i++) {
        ByteBuffer packet = from.receive(128).order(ByteOrder.BIG_ENDIAN);
        // A raw socket of IPv4 puts the IP header first.
        int at = packet.hasRemaining() && packet.get(0) >> 4 == 4 ? 4 * (packet.get(0) & 15) : 0;
        if (packet.limit() >= at + SMALL_BYTES && packet.get(at) == (byte) (isV6 ? 129 : 0)) {
          answered.add(packet.getLong(at + HEADER_BYTES));
        }
      }
    } catch (IOException e) {
      // Nothing more has come.
    }
    return answered;
  }

  @Override
  public void close() {
    socket.close();
    if (newcomer != null) {
      newcomer.close();
    }
  }
}
