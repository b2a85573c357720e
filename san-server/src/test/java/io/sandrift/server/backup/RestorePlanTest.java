package io.sandrift.server.backup;

import static io.sandrift.server.backup.RestorePlan.State.MISSING;
import static io.sandrift.server.backup.RestorePlan.State.RESTORING;
import static io.sandrift.server.backup.RestorePlan.State.SKIPPED;
import static io.sandrift.server.backup.RestorePlan.State.UNCLEAR;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.server.backup.RestorePlan.Local;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.catalog.LabelSelector;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestorePlanTest {
  private final List<BackupIndex.Entry> newest = new ArrayList<>();

  private void backUp(String id, String name, String origin) {
    backUp(id, name, origin, 0);
  }

  private void backUp(String id, String name, String origin, long taken) {
    BackupName backup = new BackupName(id, "backup-" + newest.size());
    var none = Json.MAPPER.createObjectNode();
    BackupRoot.Descent descent = new BackupRoot.Descent(1, "", none, origin, null, null);
    newest.add(
        new BackupIndex.Entry(
            backup,
            new BackupRoot(
                backup,
                name,
                id,
                1,
                0,
                taken,
                false,
                512,
                none,
                BackupRoot.Access.CLOSED,
                null,
                descent)));
  }

  private List<RestoreChoice> choices() {
    return newest.stream().map(entry -> new RestoreChoice(entry, entry.root(), "", "")).toList();
  }

  private List<RestorePlan.State> states(Local... here) {
    return RestorePlan.of(choices(), List.of(here), LabelSelector.ALL).stream()
        .map(RestorePlan.Step::state)
        .toList();
  }

  @Test
  void unrelatedVolumesOfOneNameNeedAChoice() {
    backUp("a", "db", "");
    backUp("b", "db", "");

    assertThat(states()).containsExactly(UNCLEAR, UNCLEAR);
  }

  @Test
  void ofAChainOfRestoredVolumesTheLastComesBack() {
    backUp("c", "db", "b");
    backUp("a", "db", "");
    backUp("b", "db", "a");

    assertThat(states()).containsExactly(MISSING, SKIPPED, SKIPPED);
  }

  @Test
  void aRestoredVolumeThatItsOriginalOutlivedNeedsAChoice() {
    backUp("a", "db", "", 2000);
    backUp("b", "db", "a", 1000);

    assertThat(states()).containsExactly(UNCLEAR, UNCLEAR);
  }

  @Test
  void aCopyUnderAnotherNameReplacesNothing() {
    backUp("a", "db", "");
    backUp("b", "db-test", "a");

    assertThat(states(new Local("b", "db-test", "a", false, false, "")))
        .containsExactly(MISSING, SKIPPED);
  }

  @Test
  void aRenamedVolumeIsNotRestoredUnderItsOldName() {
    backUp("a", "db", "");

    assertThat(states(new Local("a", "orders", "", false, false, ""))).containsExactly(SKIPPED);
  }

  @Test
  void anUnfinishedRestoreIsAwaitedOrRepeated() {
    backUp("a", "db", "");

    assertThat(states(new Local("b", "db", "a", true, false, "backup-1")))
        .containsExactly(RESTORING);
    assertThat(states(new Local("b", "db", "a", true, false, ""))).containsExactly(MISSING);
  }

  private String detail(Local... here) {
    return RestorePlan.of(choices(), List.of(here), LabelSelector.ALL).get(0).detail();
  }

  @Test
  void aStandbyIsSaidToNeedItsPromotion() {
    backUp("a", "db", "");

    assertThat(detail(new Local("b", "db", "a", false, true, ""))).contains("backup promote");
  }
}
