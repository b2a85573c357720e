package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.CheckedClock;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MaintenanceTest {
  private static final ServerId A = new ServerId("a");
  private static final Instant END = Instant.parse("2026-12-01T12:00:00Z");

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private Instant now = END.minusSeconds(3600);
  private final DrainFlags flags = new DrainFlags(ENSEMBLE.client());
  private final Maintenance maintenance = new Maintenance(flags, CheckedClock.trusting(() -> now));

  @BeforeEach
  void start() {
    flags.start(() -> {});
  }

  @AfterEach
  void stop() {
    flags.close();
  }

  @Test
  void aMaintenanceDrainsUntilItsEndAndNoLonger() {
    maintenance.begin(A, END, "ann");
    flags.emptied(A, now);
    assertThat(maintenance.endOverdue()).isTrue();
    assertThat(maintenance.ends()).isEqualTo(Map.of(A, END));
    assertThat(flags.isDraining(A)).isTrue();

    now = END;

    assertThat(maintenance.ends()).isEmpty();
    maintenance.endOverdue();
    assertThat(flags.isDraining(A)).isFalse();
  }

  @Test
  void aServerThatMissedAnExtensionDoesNotEndIt() {
    maintenance.begin(A, END, "ann");
    maintenance.begin(A, END.plusSeconds(60), "bob");
    flags.clearMaintenance(A, END);
    assertThat(maintenance.ends()).isEqualTo(Map.of(A, END.plusSeconds(60)));
  }

  @Test
  void endingItLeavesAPlainDrainAlone() {
    flags.set(A, "ann");
    maintenance.end(A);
    assertThat(flags.isDraining(A)).isTrue();
  }

  @Test
  void aRemovalReplacesAMaintenanceAndIsNotReplacedByOne() {
    maintenance.begin(A, END, "ann");
    flags.setRemoval(A, "bob");
    assertThat(maintenance.begin(A, END, "ann")).isFalse();
    assertThat(maintenance.ends()).isEmpty();
    assertThat(flags.find(A).isRemoval()).isTrue();
  }

  @Test
  void aClockThatOthersContradictEndsNoMaintenance() {
    maintenance.begin(A, END, "ann");
    Instant sure = now;
    Maintenance checked = new Maintenance(flags, CheckedClock.trusting(() -> sure));
    now = END.plusSeconds(86_400);

    checked.endOverdue();

    assertThat(checked.ends()).containsKey(A);
  }
}
