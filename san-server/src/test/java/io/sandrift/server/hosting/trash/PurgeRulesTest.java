package io.sandrift.server.hosting.trash;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PurgeRulesTest {
  private static final Instant NOW = Instant.parse("2026-12-01T00:00:00Z");

  @Test
  void aVolumeExpiresAtItsTimeAndNotBefore() {
    Volume due = trashed(0);
    assertThat(PurgeRules.expired(List.of(due, trashed(1)), NOW, any -> "")).containsExactly(due);
  }

  @Test
  void theOldestVolumesBeyondTheLimitExpire() {
    List<Volume> all =
        IntStream.rangeClosed(1, PurgeRules.MAX_VOLUMES + 1)
            .mapToObj(PurgeRulesTest::trashed)
            .toList();
    assertThat(PurgeRules.expired(all.subList(1, all.size()), NOW, any -> "")).isEmpty();
    assertThat(PurgeRules.expired(all, NOW, any -> "")).containsExactly(all.get(0));
  }

  @Test
  void aBusyPlatformLosesItsOwnVolumesFirst() {
    List<Volume> all =
        IntStream.rangeClosed(1, PurgeRules.MAX_VOLUMES + 2)
            .mapToObj(PurgeRulesTest::trashed)
            .toList();
    assertThat(PurgeRules.expired(all, NOW, volume -> volume.equals(all.get(0)) ? "pve-" : "k8s-"))
        .containsExactly(all.get(1), all.get(2));
  }

  @Test
  void noMoreVolumesArePurgedThanTheSpaceNeeds() {
    List<Volume> all = PurgeRules.oldestFirst(List.of(trashed(3), trashed(1), trashed(2)));
    long excess = PurgeRules.excessBytes(new StoreUsage(1000, 950, 0));
    assertThat(PurgeRules.freeing(all, excess, volume -> 25, 10))
        .extracting(volume -> volume.name().value())
        .containsExactly("v1", "v2");
  }

  /** Its time is over so many seconds from now. */
  private static Volume trashed(int seconds) {
    VolumeName name = new VolumeName("v" + seconds);
    VolumeId id = VolumeId.random();
    Instant until = NOW.plusSeconds(seconds);
    VolumeStatus.Deletion deletion =
        new VolumeStatus.Deletion(until.minus(Duration.ofDays(1)), name, name, until, false);
    return new Volume(
        id,
        VolumeSpec.of(name, 1 << 20),
        Instant.EPOCH,
        0,
        id,
        new VolumeStatus(name, name, "", false, 0, deletion, null, false));
  }
}
