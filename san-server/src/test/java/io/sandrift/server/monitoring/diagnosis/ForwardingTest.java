package io.sandrift.server.monitoring.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.ReadCounts.Reads;
import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeName;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ForwardingTest {
  @Test
  void theNetworksShareCountsBytesAndTheForwardedShareRequests() {
    Observation.Usage idle = new Observation.Usage(0, Map.of(), 0);
    Observation besideItsHost =
        new Observation(
            "a",
            1,
            0,
            new Traffic(0, 0, 0, 0, 0),
            new Observation.Disk(idle, 0, 1, 0),
            List.of(),
            new Observation.Processor(0, 0, idle, 0),
            idle,
            null,
            new Reads(9, 1, 9 * 4096, 27 * 4096),
            1,
            null);

    Forwarding found =
        Forwarding.of(new VolumeName("db"), Locality.STRIPED, null, List.of(besideItsHost));

    assertThat(found.forwardedShare()).isEqualTo(0.1);
    assertThat(found.networkShare()).isEqualTo(0.75);
  }
}
