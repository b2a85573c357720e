package io.sandrift.server.net.zone;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** An IP subnet: the addresses whose first {@code bits} bits equal those of {@code address}. */
public record Subnet(InetAddress address, int bits) {

  /** Reads {@code 10.1.0.0/25}, or a single address. */
  @JsonCreator
  public static Subnet parse(String text) {
    String[] parts = text.strip().split("/", 2);
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(parts[0]);
    if (address == null
        || (parts.length > 1
            && !(parts[1].matches("[0-9]{1,3}")
                && Integer.parseInt(parts[1]) <= bitsOf(address)))) {
      throw new IllegalArgumentException(
          "'%s' is neither a subnet, such as 10.1.0.0/25, nor an IP address".formatted(text));
    }
    return new Subnet(address, parts.length > 1 ? Integer.parseInt(parts[1]) : bitsOf(address));
  }

  boolean contains(@Nullable InetAddress other) {
    return other != null
        && bitsOf(other) == bitsOf(address)
        && prefixOf(other).equals(prefixOf(address));
  }

  boolean hasSameAddresses(Subnet other) {
    return bits == other.bits && contains(other.address);
  }

  private BigInteger prefixOf(InetAddress any) {
    return new BigInteger(1, any.getAddress()).shiftRight(bitsOf(any) - bits);
  }

  private static int bitsOf(InetAddress address) {
    return Byte.SIZE * address.getAddress().length;
  }

  @JsonValue
  @Override
  public String toString() {
    return NetUtil.toAddressString(address) + "/" + bits;
  }
}
