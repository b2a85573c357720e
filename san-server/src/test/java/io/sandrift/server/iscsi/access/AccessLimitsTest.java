package io.sandrift.server.iscsi.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.iscsi.text.InitiatorPattern;
import io.sandrift.load.AtLimit;
import io.sandrift.load.Longest;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The largest access lists, in a real ZooKeeper. */
@Tag("security")
@AtLimit({"access list", "attachments per volume"})
class AccessLimitsTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  /** With the longest names, a list has space for so many patterns for each of its users. */
  private static final int PATTERNS_THAT_FIT = 40;

  private final AccessLists lists = new AccessLists(ENSEMBLE.client(), new byte[32], false);
  private final VolumeId volume = VolumeId.random();

  @BeforeEach
  void start() {
    lists.start();
  }

  @AfterEach
  void close() {
    lists.close();
  }

  @Test
  void theMostRulesUsersAndAttachmentsFitTogether() {
    lists.change(volume, none -> full(PATTERNS_THAT_FIT, Attachments.MAX_ATTACHMENTS - 1));

    Attachment last = lists.attach(volume, attachment(999), "s".repeat(255));

    assertThat(lists.confirmLogin(volume, last.initiator()).join()).isTrue();
    assertThatThrownBy(() -> lists.attach(volume, attachment(1000), null))
        .hasMessageContaining("at most 256 attachments");
  }

  @Test
  void aListThatZooKeeperCannotStoreIsRefusedAndTheFormerOneStays() {
    AccessList before =
        lists.change(volume, none -> full(PATTERNS_THAT_FIT, Attachments.MAX_ATTACHMENTS));

    assertThatThrownBy(
            () ->
                lists.change(
                    volume, any -> full(AccessList.MAX_PATTERNS, Attachments.MAX_ATTACHMENTS)))
        .isInstanceOf(CatalogRefusedException.class)
        .hasMessageContaining("tie its CHAP users to fewer initiators");

    lists.reread(volume);
    assertThat(lists.of(volume)).isEqualTo(before);
  }

  private AccessList full(int patterns, int attachments) {
    String sealed = sealed();
    AccessList list = AccessList.CLOSED.withMutual(new AccessList.Mutual(user(99), sealed));
    for (int i = 0; i < AccessList.MAX_RULES; i++) {
      list =
          list.with(
              new AccessRule(
                  true, Longest.initiator(i), "fd00:1111:2222:3333:4444:5555:6666:7777/128"));
    }
    List<InitiatorPattern> tied =
        IntStream.range(0, patterns)
            .mapToObj(Longest::initiator)
            .map(InitiatorPattern::new)
            .toList();
    for (int i = 0; i < AccessList.MAX_USERS; i++) {
      list = list.withUser(user(i), sealed).withTie(user(i), tied);
    }
    List<Attachment> all =
        IntStream.range(0, attachments).mapToObj(i -> attachment(i).withSecret(sealed)).toList();
    return list.attached(none -> new Attachments(all));
  }

  private String sealed() {
    return lists
        .chapChange(VolumeId.random(), "user", "s".repeat(255), false)
        .apply(AccessList.CLOSED)
        .chapUsers()
        .get("user");
  }

  private static String user(int number) {
    return Longest.padded("u" + number, 255);
  }

  private static Attachment attachment(int number) {
    return Attachment.create(Longest.padded("h" + number, 253), false, false, Instant.now());
  }
}
