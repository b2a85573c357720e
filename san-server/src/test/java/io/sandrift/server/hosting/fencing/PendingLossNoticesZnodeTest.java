package io.sandrift.server.hosting.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.AtLimit;
import io.sandrift.load.Longest;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.volume.catalog.VolumeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("S11")
class PendingLossNoticesZnodeTest {
  private static final String FIRST = "iqn.2008-11.org.linux-kvm:web,i,0x800000000001";
  private static final String SECOND = "iqn.2008-11.org.linux-kvm:web,i,0x800000000002";
  private static final String OTHER_HOST = "iqn.2008-11.org.linux-kvm:db,i,0x800000000001";

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final PendingLossNoticesZnode owed =
      new PendingLossNoticesZnode(ENSEMBLE.client(), VolumeId.random());

  @Test
  void aHostThatHasWrittenIsOwedANoticeUnderANewIsid() {
    write(FIRST);
    assertThat(owed.isInheritedBy(SECOND, 1).join()).isTrue();
  }

  @Test
  void aHostThatHasNotWrittenToThatVolumeIsOwedNothing() {
    write(FIRST);
    assertThat(owed.isInheritedBy(OTHER_HOST, 1).join()).isFalse();
    assertThat(owed.isInheritedBy(FIRST + "@" + VolumeId.random(), 1).join()).isFalse();
  }

  @Test
  void aHostIsToldOnceOfEachLoss() {
    write(FIRST);
    tell(FIRST, 1);
    assertThat(owed.isInheritedBy(SECOND, 1).join()).isFalse();
    assertThat(owed.isInheritedBy(SECOND, 2).join()).isTrue();
  }

  @Test
  void writingAgainDoesNotUseUpTheNotice() {
    write(FIRST);
    owed.noteWriter(SECOND, 1);
    write(OTHER_HOST);
    assertThat(owed.isInheritedBy(SECOND, 1).join()).isTrue();
  }

  @Test
  void tellingOneHostTakesNoNoticeFromAnother() {
    write(FIRST);
    write(OTHER_HOST);
    tell(FIRST, 1);
    assertThat(owed.isInheritedBy(OTHER_HOST, 1).join()).isTrue();
  }

  @Test
  @AtLimit("hosts of a volume that are remembered, to be told of lost writes")
  void onlyTheNewestHostsAreKept() {
    write(FIRST);
    for (int i = 1; i < WritingHosts.MAX_HOSTS; i++) {
      owed.noteWriter(Longest.initiator(i), 0);
    }
    write(OTHER_HOST);
    assertThat(owed.isInheritedBy(FIRST, 1).join()).isFalse();
    assertThat(owed.isInheritedBy(Longest.initiator(1), 1).join()).isTrue();
  }

  private void write(String nexus) {
    owed.noteWriter(nexus, 0);
    await().until(() -> owed.isInheritedBy(nexus, 1).join());
  }

  private void tell(String nexus, long losses) {
    owed.remove(nexus, losses);
    await().until(() -> !owed.isInheritedBy(nexus, losses).join());
  }
}
