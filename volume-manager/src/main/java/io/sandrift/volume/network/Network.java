package io.sandrift.volume.network;

import com.google.common.net.InetAddresses;
import com.google.common.primitives.Ints;
import io.sandrift.volume.text.Words;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Optional;

/**
 * An address range in CIDR notation (RFC 4632), such as {@code 10.1.0.0/16}, or a single address.
 * Two networks are equal if they cover the same addresses.
 */
public final class Network {

  private final byte[] prefix;
  private final int bits;

  private Network(byte[] prefix, int bits) {
    this.prefix = prefix;
    this.bits = bits;
  }

  /**
   * Reads a network.
   *
   * @throws IllegalArgumentException if the text is no network, or has bits set beyond its length
   */
  public static Network parse(String text) {
    String[] parts = text.split("/", 2);
    InetAddress address = address(parts[0]).orElseThrow(() -> refusal(text));
    int maxBits = address.getAddress().length * 8;
    Integer bits = parts.length == 1 ? Integer.valueOf(maxBits) : Ints.tryParse(parts[1]);
    if (bits == null || bits < 0 || bits > maxBits) {
      throw refusal(text);
    }
    Network network = around(address, bits);
    if (!Arrays.equals(network.prefix, address.getAddress())) {
      throw new IllegalArgumentException(
          "network '" + text + "' has bits set beyond /" + bits + "; expected zeros there");
    }
    return network;
  }

  /** Reads an IP address without a zone. Never asks DNS; empty for any other text. */
  public static Optional<InetAddress> address(String text) {
    return text.indexOf('%') < 0 && InetAddresses.isInetAddress(text)
        ? Optional.of(InetAddresses.forString(text))
        : Optional.empty();
  }

  /** The network of that length that has the address. */
  public static Network around(InetAddress address, int bits) {
    byte[] prefix = address.getAddress();
    for (int bit = bits; bit < prefix.length * 8; bit++) {
      prefix[bit / 8] &= (byte) ~(0x80 >> (bit % 8));
    }
    return new Network(prefix, bits);
  }

  /** Whether the address is in this network. */
  public boolean contains(InetAddress address) {
    return equals(around(address, bits));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Network that && bits == that.bits && Arrays.equals(prefix, that.prefix);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(prefix) * 31 + bits;
  }

  @Override
  public String toString() {
    try {
      return InetAddress.getByAddress(prefix).getHostAddress() + "/" + bits;
    } catch (UnknownHostException e) {
      throw new IllegalStateException("4 or 16 bytes, as they were parsed", e);
    }
  }

  private static IllegalArgumentException refusal(String text) {
    return new IllegalArgumentException(
        "'%s' is no network, such as 10.1.0.0/16, 192.168.1.7 or fd00::/8"
            .formatted(Words.shortened(text, 60)));
  }
}
