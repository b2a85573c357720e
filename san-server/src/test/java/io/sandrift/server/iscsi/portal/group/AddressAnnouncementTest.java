package io.sandrift.server.iscsi.portal.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S7")
class AddressAnnouncementTest {

  private static final String MAC = "020000aabbcc";

  @Test
  void anIpv4AddressAsksForItself() throws IOException {
    assertThat(packet("192.0.2.100"))
        .isEqualTo("0001080006040001" + MAC + "c0000264" + "000000000000" + "c0000264");
  }

  @Test
  void anIpv6AddressOverridesWhatAllNodesKnow() throws IOException {
    String address = "20010db8000000000000000000000100";
    String header = "6000000000203aff" + address + "ff020000000000000000000000000001";
    assertThat(packet("2001:db8::100"))
        .isEqualTo(header + "88003ab720000000" + address + "0201" + MAC);
  }

  private static String packet(String address) throws IOException {
    HexFormat hex = HexFormat.of();
    return hex.formatHex(
        AddressAnnouncement.of(InetAddress.getByName(address), hex.parseHex(MAC)).packet());
  }
}
