package io.sandrift.volume.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.Draws;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.FixedProperties;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PartitionMapTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");

  @Test
  void aMapReadsBackAsItWasWritten() {
    Draws.each(
        200,
        draw -> {
          PartitionMap map = map(draw);
          StoredMap placed = StoredMap.unread(map);
          for (StoredMap stored : List.of(placed, StoredMap.first(map).next(map.entries()))) {
            assertThat(
                    PartitionMapJson.decode(PartitionMapJson.encode(stored), stored.znodeVersion()))
                .isEqualTo(stored);
          }
        });
  }

  @Test
  void aMapHasFormatThreeOnlyWhileAnEntryIsBlank() {
    PartitionState used = PartitionState.first(List.of(A, B));
    PartitionMap map = new PartitionMap(VolumeId.random(), 0, List.of(used, used.blank()));
    StoredMap stored = StoredMap.first(map);

    assertThat(PartitionMapJson.decode(PartitionMapJson.encode(stored), 0)).isEqualTo(stored);
    assertThat(PackedMap.of(map).unpack()).isEqualTo(map);
    assertThat(PartitionMapJson.encode(stored)).asString().contains("\"format\":3");
    assertThat(PartitionMapJson.encode(stored.next(List.of(used, used))))
        .asString()
        .contains("\"format\":2");
  }

  @Test
  void aServerThatReturnsToTheSetDoesNotBecomePrimaryAgain() {
    PartitionState entry = PartitionState.first(List.of(A, B)).without(Set.of(A)).with(A);
    assertThat(entry).isEqualTo(new PartitionState(3, List.of(A, B), List.of(B, A)));
    assertThat(entry.primary()).isEqualTo(B);
  }

  @Test
  void aServerThatIsNoReplicaAnyMoreLeavesTheSet() {
    assertThat(PartitionState.first(List.of(A, B)).placedAt(List.of(B)))
        .isEqualTo(new PartitionState(2, List.of(B), List.of(B)));
  }

  @Test
  void theLargestMapOfAThousandServersFitsAZnodeManyTimes() {
    List<PartitionState> entries = new ArrayList<>();
    for (int p = 0; p < FixedProperties.MAX_PARTITIONS; p++) {
      int first = p;
      List<ServerId> replicas =
          IntStream.range(0, 3)
              .mapToObj(r -> new ServerId("s".repeat(58) + "-" + (first + r) % 1000))
              .toList();
      entries.add(new PartitionState(1L << 40, replicas, replicas));
    }
    byte[] bytes =
        PartitionMapJson.encode(StoredMap.unread(new PartitionMap(VolumeId.random(), 0, entries)));
    assertThat(bytes.length).isLessThan(PartitionMapJson.MAX_BYTES / 5);
  }

  @Test
  void anEntryWithoutAReplicaInSyncIsRefused() {
    assertThatThrownBy(() -> new PartitionState(1, List.of(A), List.of()))
        .hasMessageContaining("lost");
  }

  @Test
  void anEntryWithANonReplicaInSyncIsRefused() {
    assertThatThrownBy(() -> new PartitionState(1, List.of(A), List.of(B)))
        .hasMessageContaining("not a part");
  }

  @Test
  void anEntryWithOneServerTwiceIsRefused() {
    assertThatThrownBy(() -> PartitionState.first(List.of(A, A))).hasMessageContaining("twice");
  }

  @Test
  void aMovedPartitionHasTheNextEpochAndTheOthersKeepTheirs() {
    PartitionState entry = PartitionState.first(List.of(A));
    PartitionMap moved =
        new PartitionMap(VolumeId.random(), 7, List.of(entry, entry))
            .moved(1, List.of(B, A), List.of(B));
    assertThat(moved.entry(0)).isEqualTo(entry);
    assertThat(moved.entry(1)).isEqualTo(new PartitionState(2, List.of(B, A), List.of(B)));
    assertThat(moved.entry(1).primary()).isEqualTo(B);
  }

  @Test
  void garbageInZooKeeperIsACatalogException() {
    for (String garbage : List.of("", "[]", "{}", "{\"format\":1,\"servers\":[\"A!\"]}", "\0")) {
      assertThatThrownBy(() -> PartitionMapJson.decode(garbage.getBytes(StandardCharsets.UTF_8), 0))
          .isInstanceOf(DamagedCatalogException.class);
    }
  }

  @Test
  void aMapOfANewerFormatIsRefusedWithAdvice() {
    byte[] newer = "{\"format\":4,\"zones\":[]}".getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(() -> PartitionMapJson.decode(newer, 0))
        .isInstanceOf(DamagedCatalogException.class)
        .hasMessageContaining("format 4")
        .hasMessageContaining("reads up to 3")
        .hasMessageContaining("newer one");
  }

  @Test
  void aReferenceBeyondTheServersIsACatalogException() {
    String json =
        "{\"format\":1,\"volume\":\"00000000-0000-0000-0000-000000000000\",\"servers\":[\"a\"],"
            + "\"entries\":[[1,[1],[1]]]}";
    assertThatThrownBy(() -> PartitionMapJson.decode(json.getBytes(StandardCharsets.UTF_8), 0))
        .isInstanceOf(DamagedCatalogException.class);
  }

  private static PartitionMap map(Draws draw) {
    List<ServerId> servers =
        IntStream.rangeClosed(0, 40).mapToObj(n -> new ServerId("s" + n)).toList();
    List<PartitionState> entries = draw.list(1, 70, () -> entry(servers, draw));
    return new PartitionMap(
        new VolumeId(new UUID(draw.aLong(), draw.aLong())), entries.size(), entries);
  }

  private static PartitionState entry(List<ServerId> servers, Draws draw) {
    List<ServerId> replicas = draw.distinct(1, 4, () -> draw.oneOf(servers));
    List<ServerId> inSync = draw.distinct(1, replicas.size(), () -> draw.oneOf(replicas));
    return new PartitionState(draw.aLong(1, Long.MAX_VALUE), replicas, inSync);
  }
}
