package io.sandrift.volume.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.FixedProperties;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class PackedMapTest {
  @ParameterizedTest
  @ValueSource(ints = {3, 300})
  void theLargestMapIsStoredAndPackedWithoutLoss(int serverCount) {
    Random random = new Random(serverCount);
    List<PartitionState> entries = new ArrayList<>();
    while (entries.size() < FixedProperties.MAX_PARTITIONS) {
      List<ServerId> replicas =
          random
              .ints(6, 0, serverCount)
              .distinct()
              .mapToObj(number -> new ServerId("s" + number))
              .toList();
      entries.add(
          new PartitionState(
              Long.MAX_VALUE - random.nextInt(2),
              replicas,
              replicas.subList(random.nextInt(replicas.size()), replicas.size())));
    }
    PartitionMap map = new PartitionMap(VolumeId.random(), 7, entries);

    PackedMap packed =
        PackedMap.of(
            PartitionMapJson.decode(PartitionMapJson.encode(StoredMap.unread(map)), 7).map());

    assertThat(packed.unpack()).isEqualTo(map);
    assertThat(packed.servers())
        .containsExactlyInAnyOrderElementsOf(map.servers())
        .allMatch(
            server ->
                packed.replicasAt(server)
                    == entries.stream().filter(entry -> entry.replicas().contains(server)).count());
  }

  @Test
  void aStoredMapThatIsCutOffAnywhereIsRefused() {
    PartitionState entry = PartitionState.first(List.of(new ServerId("a"), new ServerId("b")));
    byte[] whole =
        PartitionMapJson.encode(
            StoredMap.unread(new PartitionMap(VolumeId.random(), 0, List.of(entry, entry))));

    for (int length = 0; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> PartitionMapJson.decode(cut, 0))
          .isInstanceOf(DamagedCatalogException.class);
    }
  }
}
