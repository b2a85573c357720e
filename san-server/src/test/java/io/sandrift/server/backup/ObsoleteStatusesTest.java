package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ObsoleteStatusesTest {

  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final Instant LIMIT = NOW.minus(ObsoleteStatuses.KEPT_FOR);

  private static BackupStatus verified(Instant at, Map<String, PieceRanges> damage) {
    return BackupStatus.empty("nas", VolumeId.random().toString())
        .with(new BackupStatus.Verified(at, Map.of("backup", at), damage, null));
  }

  private static List<BackupStatus> recent(int count) {
    return IntStream.range(0, count)
        .mapToObj(age -> verified(NOW.minusSeconds(age), Map.of()))
        .toList();
  }

  @Test
  void aStatusWithoutARecentVerificationIsDropped() {
    BackupStatus never = BackupStatus.empty("nas", VolumeId.random().toString());
    BackupStatus old = verified(LIMIT.minusSeconds(1), Map.of());

    assertThat(
            ObsoleteStatuses.among(
                List.of(never, old, verified(LIMIT, Map.of())), any -> false, NOW))
        .containsExactlyInAnyOrder(never, old);
  }

  @Test
  void damageIsNeverForgotten() {
    BackupStatus damaged = verified(Instant.EPOCH, Map.of("backup", PieceRanges.NONE.with(0, 1)));

    assertThat(ObsoleteStatuses.among(List.of(damaged), any -> true, NOW)).isEmpty();
  }

  @Test
  void beyondTheLimitTheOldestIsDropped() {
    List<BackupStatus> all = recent(ObsoleteStatuses.MAX_KEPT + 1);

    assertThat(ObsoleteStatuses.among(all, any -> true, NOW))
        .containsExactly(all.get(ObsoleteStatuses.MAX_KEPT));
  }

  @Test
  void theVolumesOfAnotherClusterHaveNoLimit() {
    assertThat(ObsoleteStatuses.among(recent(ObsoleteStatuses.MAX_KEPT + 1), any -> false, NOW))
        .isEmpty();
  }
}
