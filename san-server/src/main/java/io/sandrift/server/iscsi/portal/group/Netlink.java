package io.sandrift.server.iscsi.portal.group;

import io.sandrift.server.net.LinuxSocket;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * Adds and removes a network interface's IP addresses through rtnetlink(7). Each is added as a host
 * address (/32 or /128) and marked deprecated, so that this machine's own connections never use it
 * as their source.
 */
final class Netlink {

  private static final short RTM_NEWADDR = 20;
  private static final short RTM_DELADDR = 21;
  private static final int REQUEST_AND_ACK = 0x005;
  private static final int CREATE_OR_REPLACE = 0x500;
  private static final byte AF_INET = 2;
  private static final byte AF_INET6 = 10;
  private static final short IFA_ADDRESS = 1;
  private static final short IFA_LOCAL = 2;
  private static final short IFA_CACHEINFO = 6;

  /** Duplicate address detection would take a second, and find the last holder. */
  private static final byte IFA_F_NODAD = 2;

  private static final int EADDRNOTAVAIL = 99;
  private static final int HEADER_BYTES = 16;
  private static final int SOCKADDR_BYTES = 12;

  private Netlink() {}

  /** Adds the address, or begins its lifetime anew. */
  static void add(int interfaceIndex, InetAddress address, Duration lifetime) throws IOException {
    ByteBuffer request = request(RTM_NEWADDR, CREATE_OR_REPLACE, interfaceIndex, address);
    // ifa_cacheinfo: preferred, valid, and two times that the kernel keeps
    attribute(
        request,
        IFA_CACHEINFO,
        LinuxSocket.struct(16).putInt(0).putInt((int) lifetime.toSeconds()).array());
    int errno = ask(request);
    if (errno != 0) {
      throw new IOException("the address can't be added: " + LinuxSocket.describe(errno));
    }
  }

  /** Removes the address, if it is there. */
  static void remove(int interfaceIndex, InetAddress address) throws IOException {
    int errno = ask(request(RTM_DELADDR, 0, interfaceIndex, address));
    if (errno != 0 && errno != EADDRNOTAVAIL) {
      throw new IOException("the address can't be removed: " + LinuxSocket.describe(errno));
    }
  }

  private static ByteBuffer request(
      short type, int flags, int interfaceIndex, InetAddress address) {
    byte[] bytes = address.getAddress();
    boolean isV4 = address instanceof Inet4Address;
    ByteBuffer request = LinuxSocket.struct(128);
    // nlmsghdr: length, type, flags, sequence number, sender
    request
        .putInt(0)
        .putShort(type)
        .putShort((short) (REQUEST_AND_ACK | flags))
        .putInt(1)
        .putInt(0);
    // ifaddrmsg: family, prefix length, flags, scope, interface
    request.put(isV4 ? AF_INET : AF_INET6).put((byte) (bytes.length * Byte.SIZE));
    request.put(isV4 ? 0 : IFA_F_NODAD).put((byte) 0).putInt(interfaceIndex);
    attribute(request, IFA_LOCAL, bytes);
    attribute(request, IFA_ADDRESS, bytes);
    return request;
  }

  private static void attribute(ByteBuffer request, short type, byte[] value) {
    request.putShort((short) (4 + value.length)).putShort(type).put(value);
  }

  /** Returns the errno; the kernel has answered by the time that the request is sent. */
  private static int ask(ByteBuffer request) throws IOException {
    request.putInt(0, request.position());
    byte[] kernel = LinuxSocket.struct(SOCKADDR_BYTES).putShort(LinuxSocket.AF_NETLINK).array();
    try (LinuxSocket socket = new LinuxSocket(LinuxSocket.AF_NETLINK)) {
      socket.send(LinuxSocket.filled(request), kernel);
      return -socket.receive(HEADER_BYTES + Integer.BYTES).getInt(HEADER_BYTES);
    }
  }
}
