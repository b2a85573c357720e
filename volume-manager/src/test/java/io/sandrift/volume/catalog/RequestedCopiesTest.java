package io.sandrift.volume.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class RequestedCopiesTest {

  /** As release 0.8 has made it: with one copy, and no record of what was requested. */
  private static final Volume OLD =
      new Volume(VolumeId.random(), VolumeSpec.of(new VolumeName("db"), 1 << 20), Instant.EPOCH, 0);

  @Test
  void aVolumeGetsAsManyOfItsCopiesAsThereAreServers() {
    Volume waiting = OLD.changed(new RequestedCopies(3, 0).asChanges(1, 1));

    assertThat(copies(step(waiting, 1, 1))).isEqualTo("1/1");
    assertThat(copies(step(waiting, 2, 1))).isEqualTo("2/1");
    assertThat(copies(step(waiting, 9, 1))).isEqualTo("3/1");
  }

  @Test
  void aNamedCountEndsTheWait() {
    Volume waiting = OLD.changed(new RequestedCopies(2, 0).asChanges(1, 1));

    assertThat(copies(step(waiting.changed(replicas(1)), 9, 1))).isEqualTo("1/1");
  }

  @Test
  void minInSyncRisesOnlyWhenAllCopiesAreInSync() {
    Volume raised = OLD.changed(replicas(3));

    assertThat(copies(step(raised, 3, 2))).isEqualTo("3/1");
    assertThat(copies(step(raised, 3, 3))).isEqualTo("3/2");
  }

  @Test
  void aChosenMinInSyncDoesNotRise() {
    Volume raised = OLD.changed(json().put("minInSync", 1)).changed(replicas(3));

    assertThat(copies(step(raised, 3, 3))).isEqualTo("3/1");
  }

  @Test
  void fewerCopiesLowerADefaultMinInSync() {
    Volume whole = step(OLD.changed(replicas(3)), 3, 3);

    assertThat(copies(whole.changed(replicas(2)))).isEqualTo("2/1");
  }

  @Test
  void fewerCopiesLeaveAChosenMinInSync() {
    Volume strict = OLD.changed(RequestedCopies.UNKNOWN.asChanges(3, 2));

    assertThat(copies(strict.changed(replicas(2)))).isEqualTo("2/2");
    assertThatThrownBy(() -> strict.changed(replicas(1))).hasMessageContaining("wait for ever");
  }

  @Test
  void anUpgradeLeavesTheMinInSyncOfThreeCopies() {
    Volume old = OLD.changed(RequestedCopies.UNKNOWN.asChanges(3, 1));

    assertThat(copies(step(old.changed(json().put("multipath", true)), 3, 3))).isEqualTo("3/1");
  }

  @Test
  void theRecordKeepsTheRequestAndAChangeOfTheCacheMode() throws Exception {
    Volume changed = OLD.changed(replicas(3).put(CacheMode.FIELD, "write-back"));

    Volume read = VolumeJson.decode(VolumeJson.encode(changed, VolumeJson.encode(OLD)), 0);

    assertThat(read.spec().requested()).isEqualTo(new RequestedCopies(3, 0));
    assertThat(read.status().hadOtherCacheMode()).isTrue();
  }

  private static Volume step(Volume volume, int servers, int copiesInSync) {
    return volume
        .spec()
        .requested()
        .nextStep(volume.live(), servers, () -> copiesInSync)
        .map(volume::changed)
        .orElse(volume);
  }

  private static String copies(Volume volume) {
    return volume.live().replicas() + "/" + volume.live().minInSync();
  }

  private static ObjectNode replicas(int count) {
    return json().put("replicas", count);
  }

  private static ObjectNode json() {
    return JsonNodeFactory.instance.objectNode();
  }
}
