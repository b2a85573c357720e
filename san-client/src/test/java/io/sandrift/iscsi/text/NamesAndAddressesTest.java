package io.sandrift.iscsi.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.Draws;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NamesAndAddressesTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "iqn.2026-11.io.sandrift:volume-1",
        "iqn.1991-05.com.microsoft:desktop",
        "iqn.2008-11.org.linux-kvm",
        "iqn.2007-10.com.github:sahlberg:libiscsi:iscsi-ls",
        "eui.02004567a425678d",
        "naa.52004567ba64678d",
        "naa.62004567ba64678d0123456789abcdef",
        "iqn.2008-11.org.linux-kvm:windows 11",
        "iqn.2005-03.org.open-iscsi:node_1+2[a](b)",
        "iqn.2015-1.workgroup:raid",
        "iqn.2001-04.com.example:b\u00fcro"
      })
  void aWellFormedNameIsTaken(String name) throws Exception {
    assertThat(IscsiName.parse("InitiatorName", name).value()).isEqualTo(name);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "host",
        "iqn.",
        "iqn. a",
        "iqn.2026-11.a ",
        "iqn.2026-11.a,i,0x1",
        "iqn.2026-11.a*",
        "iqn.2026-11.a\nb",
        "iqn.2026-11.a\u202eb"
      })
  void anIllFormedNameIsRefused(String name) {
    assertThatThrownBy(() -> IscsiName.parse("InitiatorName", name))
        .isInstanceOf(MalformedTextException.class)
        .hasMessageContaining("expected iqn.");
  }

  @Test
  void namesThatDifferInCaseAreTheSame() {
    assertThat(new IscsiName("IQN.2026-11.io.Sandrift:A"))
        .isEqualTo(new IscsiName("iqn.2026-11.io.sandrift:a"));
  }

  @Test
  void namesThatLookAlikeButAreWrittenInOtherCharactersAreTheSame() {
    assertThat(new IscsiName("iqn.2001-04.com.example:BU\u0308RO"))
        .isEqualTo(new IscsiName("iqn.2001-04.com.example:b\u00fcro"));
  }

  @Test
  void everyNameIsAValidPattern() {
    Draws.each(
        500,
        draw -> {
          String rest = draw.text(255);
          try {
            IscsiName name = new IscsiName("iqn." + rest);
            assertThat(new InitiatorPattern(name.value()).matches("iqn." + rest)).isTrue();
            assertThat(new InitiatorPattern("IQN.*").matches(name.value())).isTrue();
          } catch (IllegalArgumentException e) {
            assertThatThrownBy(() -> new InitiatorPattern("iqn." + rest.replace("*", ",")))
                .isInstanceOf(IllegalArgumentException.class);
          }
        });
  }

  @Test
  void aPatternWithAnAsteriskMatchesByPrefix() {
    InitiatorPattern pattern = new InitiatorPattern("iqn.2008-11.org.linux-kvm:Windows *");
    assertThat(pattern.matches("iqn.2008-11.org.linux-kvm:windows 11")).isTrue();
    assertThat(pattern.matches("iqn.2008-11.org.linux-kvm:windows")).isFalse();
  }

  @Test
  void aNameHas223BytesAtMost() {
    String longest = "iqn.2026-11.io:" + "a".repeat(223 - 15);
    assertThat(new IscsiName(longest).value()).hasSize(223);
    assertThatThrownBy(() -> new IscsiName(longest + "a"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "'10.0.0.1:3261,2', 10.0.0.1, 3261, 2",
    "'[2001:db8::1]:3260,1', 2001:db8::1, 3260, 1",
    "'[2001:db8::1]', 2001:db8::1, 3260, -1",
    "san.example, san.example, 3260, -1",
    "'san.example,7', san.example, 3260, 7"
  })
  void anAddressIsReadInItsParts(String value, String host, int port, int tag) throws Exception {
    assertThat(TargetAddress.parse(value)).isEqualTo(new TargetAddress(host, port, tag));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", ":3260", "[::1", "[::1]3260", "host:0", "host:65536", "host,x", "a b"})
  void anIllFormedAddressIsRefused(String value) {
    assertThatThrownBy(() -> TargetAddress.parse(value)).isInstanceOf(MalformedTextException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"[::1]:3260,1", "127.0.0.1:3260,1", "host:1"})
  void anAddressIsWrittenAsItWasRead(String value) throws Exception {
    assertThat(TargetAddress.parse(value)).hasToString(value);
  }

  @Test
  void anyTextIsAnAddressOrRefused() {
    Draws.each(
        500,
        draw -> {
          String value = draw.text(255);
          try {
            assertThat(TargetAddress.parse(value)).isNotNull();
          } catch (MalformedTextException e) {
            assertThat(e.getMessage()).contains("TargetAddress");
          }
        });
  }
}
