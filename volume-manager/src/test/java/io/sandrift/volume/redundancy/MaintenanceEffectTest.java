package io.sandrift.volume.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S12")
class MaintenanceEffectTest {
  private final MaintenanceEffect ofB = new MaintenanceEffect(Set.of(new ServerId("b")));

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "b is away, 2, 1, ab, a, b, true",
    "b catches up, 2, 1, ab, a, '', true",
    "another server is away too, 3, 1, abc, a, bc, false",
    "only another server is away, 3, 1, abc, ab, c, false",
    "a copy was never placed, 3, 1, ab, a, b, false",
    "writes wait, 2, 2, ab, a, b, false",
    "the last copy is gone, 2, 1, ab, a, ab, false",
    "b has the only copy, 1, 1, b, b, b, false"
  })
  void aMaintenanceExplainsOnlyItsOwnMissingCopies(
      String situation,
      int wanted,
      int minInSync,
      String replicas,
      String inSync,
      String away,
      boolean isExplained) {
    Redundancy volume =
        new RedundancyFixture(wanted, minInSync).partition(replicas, inSync).away(away).judged();
    assertThat(ofB.explains(volume)).isEqualTo(isExplained);
  }
}
