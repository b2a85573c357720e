package io.sandrift.server.iscsi.portal.group;

import io.netty.util.NetUtil;
import io.sandrift.server.net.LinuxSocket;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A gratuitous ARP packet or an unsolicited IPv6 neighbour advertisement, which tells all machines
 * on an Ethernet that an IP address has moved to this machine.
 */
final class AddressAnnouncement {

  static final int MAC_BYTES = 6;

  private static final short ARP = 0x0806;
  private static final short IPV4 = 0x0800;
  private static final short IPV6 = (short) 0x86dd;
  private static final byte ICMPV6 = 58;
  private static final int IPV6_HEADER_BYTES = 40;
  private static final int IPV6_SOURCE_OFFSET = 8;
  private static final short ADVERTISEMENT_BYTES = 32;

  private final short etherType;
  private final byte[] toMac;
  private final byte[] packet;

  private AddressAnnouncement(short etherType, String toMac, byte[] packet) {
    this.etherType = etherType;
    this.toMac = HexFormat.ofDelimiter(":").parseHex(toMac);
    this.packet = packet;
  }

  static AddressAnnouncement of(InetAddress address, byte[] mac) {
    return address instanceof Inet4Address
        ? arp(address.getAddress(), mac)
        : neighbourAdvertisement(address.getAddress(), mac);
  }

  /** A request for the sender's own address (RFC 5227 clause 2.3). */
  private static AddressAnnouncement arp(byte[] address, byte[] mac) {
    ByteBuffer packet = ByteBuffer.allocate(28);
    packet.putShort((short) 1).putShort(IPV4); // on Ethernet
    packet.put((byte) MAC_BYTES).put((byte) address.length).putShort((short) 1); // request
    packet.put(mac).put(address).put(new byte[MAC_BYTES]).put(address);
    return new AddressAnnouncement(ARP, "ff:ff:ff:ff:ff:ff", packet.array());
  }

  /** An unsolicited advertisement to all nodes (RFC 4861 clauses 4.4 and 7.2.6). */
  private static AddressAnnouncement neighbourAdvertisement(byte[] address, byte[] mac) {
    ByteBuffer packet = ByteBuffer.allocate(IPV6_HEADER_BYTES + ADVERTISEMENT_BYTES);
    packet.putInt(6 << 28).putShort(ADVERTISEMENT_BYTES).put(ICMPV6).put((byte) 255); // hop limit
    packet.put(address).put(NetUtil.createByteArrayFromIpAddressString("ff02::1"));
    packet.put((byte) 136).put((byte) 0).putShort((short) 0); // type, code, checksum
    packet.putInt(1 << 29).put(address); // override
    packet.put((byte) 2).put((byte) 1).put(mac); // target link-layer address, 8 bytes
    packet.putShort(IPV6_HEADER_BYTES + 2, checksum(packet));
    return new AddressAnnouncement(IPV6, "33:33:00:00:00:01", packet.array());
  }

  /** Over both addresses, length, protocol and message (RFC 8200 clause 8.1). */
  private static short checksum(ByteBuffer packet) {
    int sum = ADVERTISEMENT_BYTES + ICMPV6;
    for (int at = IPV6_SOURCE_OFFSET; at < packet.capacity(); at += Short.BYTES) {
      sum += Short.toUnsignedInt(packet.getShort(at));
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    return (short) ~sum;
  }

  /** What follows the Ethernet header. */
  byte[] packet() {
    return packet.clone();
  }

  void send(int interfaceIndex) throws IOException {
    // sockaddr_ll of packet(7): family, protocol, interface, two fields for receivers, address
    ByteBuffer to = LinuxSocket.struct(20).putShort(LinuxSocket.AF_PACKET);
    to.put((byte) (etherType >> 8)).put((byte) etherType).putInt(interfaceIndex);
    to.putShort((short) 0).put((byte) 0).put((byte) MAC_BYTES).put(Arrays.copyOf(toMac, 8));
    try (LinuxSocket socket = new LinuxSocket(LinuxSocket.AF_PACKET)) {
      socket.send(packet, LinuxSocket.filled(to));
    }
  }
}
