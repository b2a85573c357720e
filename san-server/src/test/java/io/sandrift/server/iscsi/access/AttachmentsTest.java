package io.sandrift.server.iscsi.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.iscsi.text.IscsiName;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("security")
class AttachmentsTest {

  private static final InetAddress FROM = InetAddress.getLoopbackAddress();
  private final Attachment first = attachment("host1", true);
  private final AccessList attached = AccessList.OPEN.attached(all -> all.with(first));

  private static Attachment attachment(String host, boolean exclusive) {
    return Attachment.create(host, exclusive, false, Instant.EPOCH);
  }

  private static void assertRefused(
      Attachments present, Attachment wanted, AttachmentConflict.Reason reason) {
    assertThatThrownBy(() -> present.with(wanted))
        .isInstanceOfSatisfying(
            AttachmentConflict.class, conflict -> assertThat(conflict.reason()).isEqualTo(reason));
  }

  @Test
  void anAttachedVolumeAdmitsNoOtherInitiator() {
    assertThat(attached.admits(first.initiator(), FROM)).isTrue();
    assertThat(attached.admits("iqn.2026-11.com.example:host1", FROM)).isFalse();
  }

  @Test
  void aFormerAttachmentStaysOutOfAnOpenVolume() {
    assertThat(attached.attached(all -> all.without(first)).admits(first.initiator(), FROM))
        .isFalse();
  }

  @Test
  void aDenyRuleAppliesToAttachments() {
    assertThat(
            attached.with(new AccessRule(false, "", "127.0.0.0/8")).admits(first.initiator(), FROM))
        .isFalse();
  }

  @Test
  void aRepeatKeepsTheInitiatorName() {
    assertThat(attached.attachments().with(attachment("host1", true)).all()).containsExactly(first);
  }

  @Test
  void aRepeatWithOtherPropertiesIsRefused() {
    assertRefused(
        attached.attachments(), attachment("host1", false), AttachmentConflict.Reason.DIFFERS);
  }

  @Test
  void anExclusiveAttachmentSharesWithNobody() {
    assertRefused(
        attached.attachments(), attachment("host2", false), AttachmentConflict.Reason.OTHER_HOST);
    assertRefused(
        Attachments.NONE.with(attachment("host2", false)),
        first,
        AttachmentConflict.Reason.OTHER_HOST);
  }

  @Test
  void aDetachingHostIsOutAndStillInTheWay() {
    AccessList detaching = attached.attached(all -> all.detaching(first));
    assertThat(detaching.admits(first.initiator(), FROM)).isFalse();
    assertRefused(
        detaching.attachments(), attachment("host1", true), AttachmentConflict.Reason.DETACHING);
    assertRefused(
        detaching.attachments(), attachment("host2", true), AttachmentConflict.Reason.OTHER_HOST);
  }

  @Test
  void aLateRemovalSparesTheHostsNextAttachment() {
    Attachments next = Attachments.NONE.with(attachment("host1", true));
    assertThat(next.detaching(first)).isEqualTo(next);
    assertThat(next.without(first)).isEqualTo(next);
  }

  @Test
  void theLongestHostNameGivesAValidInitiatorName() throws Exception {
    String name = attachment("a_b.".repeat(63) + "c", true).initiator();
    assertThat(IscsiName.parse("InitiatorName", name).value()).isEqualTo(name);
  }

  @Test
  void onlyListsWithAttachmentsHaveTheNewFormat() throws Exception {
    byte[] stored = AccessListJson.encode(attached);
    assertThat(AccessListJson.decode(stored)).isEqualTo(attached);
    assertThat(stored).asString(StandardCharsets.UTF_8).startsWith("{\"format\":2");
    assertThat(AccessListJson.encode(AccessList.OPEN))
        .asString(StandardCharsets.UTF_8)
        .startsWith("{\"format\":1")
        .doesNotContain("attachments");
  }
}
