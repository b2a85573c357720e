package io.sandrift.server.iscsi.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.iscsi.text.InitiatorPattern;
import io.sandrift.iscsi.text.IscsiName;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What docs/tasks/security.md promises of access lists. */
@Tag("security")
class AccessListTest {

  private static final String HOST = "iqn.2026-11.com.example:host1";

  @Test
  void aVolumeWithoutRulesIsClosed() throws Exception {
    assertThat(AccessList.CLOSED.admits(HOST, at("127.0.0.1"))).isFalse();
  }

  @Test
  void anOpenVolumeLetsEverybodyIn() throws Exception {
    assertThat(AccessList.OPEN.admits(HOST, at("10.1.2.3"))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "iqn.2026-11.com.example:host1, '', 10.1.2.3, true",
    "IQN.2026-11.COM.EXAMPLE:HOST1, '', 10.1.2.3, true",
    "iqn.2026-11.com.example:host2, '', 10.1.2.3, false",
    "iqn.2026-11.com.example:host,  '', 10.1.2.3, false",
    "iqn.2026-11.com.example:*,     '', 10.1.2.3, true",
    "iqn.2026-11.com.ex*,           '', 10.1.2.3, true",
    "'', 10.1.0.0/16, 10.1.2.3, true",
    "'', 10.1.0.0/16, 10.2.2.3, false",
    "'', 10.1.2.3, 10.1.2.3, true",
    "'', 0.0.0.0/0, 10.1.2.3, true",
    "'', fd00::/8, fd12::1, true",
    "'', fd00::/8, 10.1.2.3, false",
    "iqn.2026-11.com.example:host1, 10.1.0.0/16, 10.2.2.3, false"
  })
  void allowRuleAdmitsTheInitiatorsThatItNames(
      String initiator, String network, String from, boolean admitted) throws Exception {
    AccessList list = AccessList.CLOSED.with(new AccessRule(true, initiator, network));
    assertThat(list.admits(HOST, at(from))).isEqualTo(admitted);
  }

  @Test
  void aRuleCanNameWhateverInitiatorCanLogIn() throws Exception {
    for (String name :
        List.of("iqn.2008-11.org.linux-kvm:Windows 11", "iqn.2001-04.com.example:B\u00fcro+[1]")) {
      AccessList list = AccessList.OPEN.with(new AccessRule(false, name, ""));
      assertThat(list.admits(new IscsiName(name).value(), at("10.1.2.3"))).isFalse();
      assertThat(AccessListJson.decode(AccessListJson.encode(list))).isEqualTo(list);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "iqn.2026-11.com.example:host1, '', true",
    "iqn.2026-11.com.example:host1, 10.1.0.0/16, true",
    "iqn.2026-11.com.example:host*, '', false",
    "'', 10.1.0.0/16, false"
  })
  void onlyARuleWithAFullNameAdmitsOneHost(String initiator, String network, boolean isOne) {
    AccessRule rule = new AccessRule(true, initiator, network);
    assertThat(AccessList.CLOSED.with(rule).admitsOneHost()).isEqualTo(isOne);
    assertThat(AccessList.OPEN.with(rule).admitsOneHost()).isFalse();
  }

  @Test
  void hostsAreCountedByTheNamesThatAreAllowed() {
    AccessList one =
        AccessList.CLOSED
            .with(new AccessRule(true, HOST, "10.1.0.0/16"))
            .with(new AccessRule(true, HOST, "10.2.0.0/16"))
            .with(new AccessRule(false, HOST + "2", ""));

    assertThat(one.admitsOneHost()).isTrue();
    assertThat(one.with(new AccessRule(true, HOST + "3", "")).admitsOneHost()).isFalse();
    assertThat(AccessList.CLOSED.admitsOneHost()).isFalse();
  }

  @Test
  void oneSharedAttachmentAdmitsOneHost() {
    Attachment first = sharedAttachment("node1");
    AccessList one = AccessList.OPEN.attached(all -> all.with(first));
    AccessList two = one.attached(all -> all.with(sharedAttachment("node2")));

    assertThat(one.admitsOneHost()).isTrue();
    assertThat(two.admitsOneHost()).isFalse();
    assertThat(two.attached(all -> all.detaching(first)).admitsOneHost()).isTrue();
  }

  private static Attachment sharedAttachment(String host) {
    return new Attachment(
        host, AttachmentName.create(host, false), false, null, Instant.EPOCH, false);
  }

  @Test
  void denyRuleOverridesAllowRule() throws Exception {
    AccessList list =
        AccessList.OPEN
            .with(new AccessRule(false, HOST, ""))
            .with(new AccessRule(true, "", "10.0.0.0/8"));
    assertThat(list.admits(HOST, at("10.1.2.3"))).isFalse();
    assertThat(list.admits(HOST + "2", at("10.1.2.3"))).isTrue();
  }

  @Test
  void newRuleReplacesOneWithTheSameCriteria() {
    AccessList list =
        AccessList.CLOSED
            .with(new AccessRule(true, "", "10.1.2.3"))
            .with(new AccessRule(false, "", "10.1.2.3/32"));
    assertThat(list.rules()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"10.1.2.3/8", "10.1", "host.example", "1.2.3.4/33", "::1%lo", "1.2.3.4/x"})
  void invalidNetworkIsRefused(String network) {
    assertThatThrownBy(() -> new AccessRule(true, "", network))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aListOfANewerFormatIsRefused() {
    byte[] newer = "{\"format\":3,\"open\":true}".getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(() -> AccessListJson.decode(newer))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("written by a newer version");
  }

  @Test
  void aListIsReadAsItWasWritten() throws Exception {
    AccessList list =
        AccessList.OPEN
            .with(new AccessRule(false, HOST, "10.0.0.0/8"))
            .withUser("ann", "sealed")
            .withUser("ben", "sealed")
            .withTie("ann", List.of(new InitiatorPattern(HOST), new InitiatorPattern("iqn.x*")))
            .withMutual(new AccessList.Mutual("target", "sealed too"));
    assertThat(AccessListJson.decode(AccessListJson.encode(list))).isEqualTo(list);
  }

  @Test
  void initiatorRestrictionSurvivesANewSecretAndIsRemovedWithItsUser() {
    List<InitiatorPattern> host = List.of(new InitiatorPattern(HOST));
    AccessList list = AccessList.CLOSED.withUser("ann", "sealed").withTie("ann", host);
    assertThat(list.withUser("ann", "another").tied()).containsEntry("ann", host);
    assertThat(list.withUser("ann", null).withUser("ann", "sealed").tied()).isEmpty();
    assertThatThrownBy(() -> list.withTie("ben", host))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aSealedSecretIsReadByTheSameClusterForTheSamePurposeOnly() throws Exception {
    SecretCipher cipher = new SecretCipher("the cluster's secret".getBytes(StandardCharsets.UTF_8));
    String sealed = cipher.seal("a CHAP secret", "volume/user");
    assertThat(sealed).doesNotContain("CHAP");
    assertThat(cipher.seal("a CHAP secret", "volume/user")).isNotEqualTo(sealed);
    assertThat(cipher.open(sealed, "volume/user")).isEqualTo("a CHAP secret");
    assertThatThrownBy(() -> cipher.open(sealed, "other/user"))
        .isInstanceOf(GeneralSecurityException.class);
    SecretCipher stranger = new SecretCipher("another secret".getBytes(StandardCharsets.UTF_8));
    assertThatThrownBy(() -> stranger.open(sealed, "volume/user"))
        .isInstanceOf(GeneralSecurityException.class);
  }

  private static InetAddress at(String address) throws Exception {
    return InetAddress.getByName(address);
  }
}
