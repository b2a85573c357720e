package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.server.iscsi.access.AccessList;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.BackupRoot.Rule;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class RestoredAccessTest {

  private static final VolumeName DB = new VolumeName("db");

  @Test
  void anOldBackupDoesNotReadmitHostsThatHaveLostTheirAccess() {
    BackupRoot old = backup(true, false, allow("kept"), allow("removed"), allow("denied"));
    BackupRoot newest = backup(false, false, allow("kept"), deny("denied"));

    AccessList list = RestoredAccess.of(old, newest, DB, new ArrayList<>());

    assertThat(list.isOpen()).isFalse();
    assertThat(RestoredAccess.rulesOf(list))
        .containsExactlyInAnyOrder(allow("kept"), deny("denied"));
  }

  @Test
  void aStandbyTakesOnlyDenyRulesFromASourceThatNeedsChap() {
    assertThat(RestoredAccess.inherited(backup(true, true, allow("a"), deny("b")), DB))
        .containsExactly(deny("b"));
  }

  @Test
  void aStandbyFollowsItsSourceAndKeepsItsOwnRules() {
    List<Rule> before = List.of(allow("removed"), allow("denied"), allow("overruled"));
    AccessList own = list(allow("removed"), allow("denied"), deny("overruled"), allow("local"));
    List<Rule> now = List.of(deny("denied"), allow("overruled"), allow("new"), deny("local"));

    assertThat(RestoredAccess.rulesOf(RestoredAccess.merged(own, before, now)))
        .containsExactlyInAnyOrder(deny("denied"), deny("overruled"), allow("local"), allow("new"));
  }

  @Test
  void aChangedListWithoutARecordLosesWhatTheSourceDenies() {
    AccessList own = list(allow("denied"), allow("local"));

    assertThat(StandbyAdoption.presumablyInherited(own, true, List.of(deny("denied"))))
        .containsExactly(allow("denied"));
  }

  @Test
  void aFullListMakesSpaceForADenyRule() {
    AccessList full =
        list(
            IntStream.range(0, AccessList.MAX_RULES)
                .mapToObj(n -> allow("host" + n))
                .toArray(Rule[]::new));

    assertThat(RestoredAccess.rulesOf(RestoredAccess.merged(full, List.of(), List.of(deny("x")))))
        .containsExactly(deny("x"));
  }

  private static AccessList list(Rule... rules) {
    return RestoredAccess.merged(AccessList.CLOSED, List.of(), List.of(rules));
  }

  private static Rule allow(String host) {
    return new Rule(true, "iqn.2026-11.com.example:" + host, "");
  }

  private static Rule deny(String host) {
    return new Rule(false, allow(host).initiator(), "");
  }

  private static BackupRoot backup(boolean isOpen, boolean needsChap, Rule... rules) {
    return new BackupRoot(
        new BackupName(VolumeId.random().toString(), BackupName.newId(Instant.EPOCH)),
        DB.value(),
        "",
        1,
        0,
        0,
        false,
        512,
        Json.MAPPER.createObjectNode(),
        new BackupRoot.Access(isOpen, needsChap, List.of(rules)),
        null,
        null);
  }
}
