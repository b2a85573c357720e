package io.sandrift.server.monitoring.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.ReadCounts.Reads;
import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.server.monitoring.diagnosis.Observation.ZoneUse;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeName;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ForwardingTest {
  @Test
  void theNetworksShareCountsBytesAndTheForwardedShareRequests() {
    Forwarding found =
        Forwarding.of(new VolumeName("db"), Locality.STRIPED, null, List.of(seen(null)));

    assertThat(found.forwardedShare()).isEqualTo(0.1);
    assertThat(found.networkShare()).isEqualTo(0.75);
  }

  @Test
  @Tag("D6")
  void bytesCrossZonesOnTheWayToAFarHostOrFromAFarPrimary() {
    ZoneUse use = new ZoneUse("east", List.of("east", "west", ""), 0.2, 9 * 4096);

    assertThat(ZoneCrossing.of(Map.of("east", 12L), List.of(seen(use), seen(null))).summary())
        .isEqualTo(
            "40 % of the bytes read cross between zones. Its hosts are in east, west. It is served in east. Primaries: 12 in east.");
  }

  /** Of a server beside its host. */
  private static Observation seen(@Nullable ZoneUse zone) {
    Observation.Usage idle = new Observation.Usage(0, Map.of(), 0);
    return new Observation(
        "a",
        1,
        0,
        Traffic.NONE,
        new Observation.Disk(idle, 0, 1, 0),
        List.of(),
        new Observation.Processor(0, 0, idle, 0),
        idle,
        null,
        new Reads(9, 1, 9 * 4096, 27 * 4096),
        1,
        zone);
  }
}
