package io.sandrift.server.replication.repartition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.Pressure;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.block.AllOpenLineages;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.block.MemoryLineage;
import io.sandrift.server.block.Requests;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.repartition.ClusterFacts;
import io.sandrift.volume.repartition.PartitionFacts;
import io.sandrift.volume.repartition.ServerFacts;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What plans are made from, of a volume that two servers share with one that is silent. */
@Tag("S12")
@Timeout(60)
class PlanInputsTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId SILENT = new ServerId("silent");
  private static final int UNIT = 1 << 16;

  /** In units: more than are asked about at a time. */
  private static final long SIZE = 2L * BlockRequest.MAX_ALLOCATION_UNITS + 3;

  private static final Volume VOLUME = volume(1);
  private static final PartitionMap MAP =
      new PartitionMap(
          VOLUME.id(),
          0,
          Stream.of(A, B, SILENT).map(owner -> PartitionState.first(List.of(owner))).toList());

  private final Map<ServerId, PeerCalls.Handler> handlers = new ConcurrentHashMap<>();
  private final MemoryLineage atA = hosted(A);
  private final MemoryLineage atB = hosted(B);
  private final PlanInputs surveyOfA = survey(A, atA, 1000, 600);
  private final PlanInputs surveyOfB = survey(B, atB, 500, -1);

  @BeforeEach
  void start() {
    surveyOfA.start();
    surveyOfB.start();
  }

  @AfterEach
  void close() {
    surveyOfA.close();
    surveyOfB.close();
  }

  @Test
  void everyServerThatAnswersTellsItsRoomAndWhatItsPartitionsHold() {
    atA.write(0, 1);
    atA.write(SIZE - 2, 1);
    atB.write(1, 1);
    atB.write(BlockRequest.MAX_ALLOCATION_UNITS, 1);
    atB.write(SIZE - 1, 1);
    ClusterFacts standing = surveyOfA.take(LineageSpec.allOf(List.of(VOLUME, volume(2))));
    assertThat(standing.servers())
        .containsExactly(
            new ServerFacts(A, 1, 1000, 600, 0.5, false, "", Map.of()),
            new ServerFacts(B, 2, 500, 0, 0, true, "", Map.of()));
    assertThat(standing.volumes()).as("those that are open here").hasSize(1);
    assertThat(standing.volumes().get(0).partitions())
        .extracting(PartitionFacts::owner, PartitionFacts::usedBytes)
        .containsExactly(tuple(A, 2L * UNIT), tuple(B, 3L * UNIT), tuple(SILENT, 0L));
  }

  @Test
  void aPartitionIsAsLargeAsItsLargestCopy() {
    PartitionMap replicated =
        new PartitionMap(
            VOLUME.id(), 0, Collections.nCopies(3, PartitionState.first(List.of(B, A))));
    MemoryLineage secondary =
        new MemoryLineage(A, VOLUME, replicated, () -> Optional.of(replicated));
    for (long unit : List.of(1L, 4L)) {
      secondary.extents().submit(Requests.write(unit, 0, Unpooled.copyInt(1), 0, 4, status -> {}));
    }
    atB.write(1, 1);

    try (PlanInputs survey = survey(A, secondary, 1000, 600)) {
      survey.start();
      ClusterFacts standing = survey.take(List.of(LineageSpec.of(VOLUME)));

      assertThat(standing.volumes().get(0).partitions().get(1).usedBytes()).isEqualTo(2L * UNIT);
    }
  }

  @Test
  void partitionTrafficIsKnownAtEveryServer() {
    await()
        .atMost(Duration.ofSeconds(30))
        .until(
            () -> {
              atB.write(1, 1);
              return surveyOfA.rates(VOLUME.id()).get(1).operationsPerSecond() > 0;
            });
    Map<Integer, PartitionRate> rates = surveyOfB.rates(VOLUME.id());
    assertThat(rates).as("the silent server's is left out").containsOnlyKeys(0, 1);
    assertThat(rates.get(0)).isEqualTo(PartitionRate.NONE);
    assertThat(rates.get(1).bytesPerSecond())
        .as("each write has 4 bytes")
        .isCloseTo(4 * rates.get(1).operationsPerSecond(), withinPercentage(1));
    assertThat(surveyOfA.take(List.of(LineageSpec.of(VOLUME))).volumes().get(0).partitions())
        .extracting(partition -> partition.operationsPerSecond() > 0)
        .containsExactly(false, true, false);
  }

  private static Volume volume(int id) {
    return new Volume(
        new VolumeId(new UUID(0, id)),
        VolumeSpec.striped(new VolumeName("v" + id), SIZE * UNIT, UNIT, 3),
        Instant.EPOCH,
        0);
  }

  private static MemoryLineage hosted(ServerId self) {
    return new MemoryLineage(self, VOLUME, MAP, () -> Optional.of(MAP));
  }

  private PlanInputs survey(
      ServerId self, MemoryLineage volume, long capacityBytes, long freeBytes) {
    HostedLineages volumes =
        new AllOpenLineages() {
          @Override
          public Optional<HostedLineage> hosted(VolumeId id) {
            return id.equals(VOLUME.id()) ? Optional.of(volume) : Optional.empty();
          }

          @Override
          public List<HostedLineage> allHosted() {
            return List.of(volume);
          }
        };
    StoreCapacity room =
        new StoreCapacity() {
          @Override
          public long capacityBytes() {
            return capacityBytes;
          }

          @Override
          public long freeBytes() {
            return freeBytes;
          }
        };
    return new PlanInputs(
        new Repartitioner.Local(self, volumes, room),
        new Repartitioner.Servers(
            new Wire(self),
            () -> List.of(member(A, 1), member(B, 2), member(SILENT, 1)),
            () -> SystemLoad.of(Instant.EPOCH, List.of(load(A, 0.5))),
            B::equals,
            diskClass -> Set.of(),
            server -> 1),
        Duration.ofMillis(10));
  }

  private static Member member(ServerId id, double weight) {
    return new Member(
        id, new UUID(0, 0), List.of("127.0.0.1:3260"), "", "", weight, Set.of(), "", Instant.EPOCH);
  }

  private static ServerLoad load(ServerId server, double pressure) {
    return new ServerLoad(
        server,
        Liveness.ALIVE,
        false,
        Set.of(),
        null,
        new Pressure(pressure, Map.of()),
        0,
        Instant.EPOCH);
  }

  /** Reaches everyone but the silent one. */
  private final class Wire implements PeerCalls {
    private final ServerId self;

    Wire(ServerId self) {
      this.self = self;
    }

    @Override
    public CompletableFuture<byte[]> call(
        ServerId to, String topic, byte[] request, Duration deadline) {
      return handlers.containsKey(to)
          ? handlers.get(to).handle(self, request)
          : CompletableFuture.failedFuture(
              new PeerException(PeerException.Reason.UNREACHABLE, "no connection to " + to));
    }

    @Override
    public void serve(String topic, Handler handler) {
      handlers.put(self, handler);
    }
  }
}
