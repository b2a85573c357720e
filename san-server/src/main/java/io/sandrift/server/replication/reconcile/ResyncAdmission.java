package io.sandrift.server.replication.reconcile;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Deferral;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.replication.ReplicaControl;
import io.sandrift.server.replication.ReplicaStatus;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back the resync of a volume whose missed writes don't fit on this server. Such a resync
 * would fill the server, never finish, and make other volumes lose their replicas here.
 *
 * <p>A resync begins at once, so that a short absence costs nothing. While any local replica is out
 * of sync, this class then asks the primaries for their sizes every second, on its own thread.
 */
final class ResyncAdmission implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ResyncAdmission.class);

  private record Question(String volume) {}

  /**
   * A partition that the asking server is resyncing.
   *
   * @param bytes what the primary stores of it
   * @param bytesToCopy what the resync still has to send
   */
  record Resync(int partition, long bytes, long bytesToCopy) {

    /**
     * How much a replica of that size will grow; negative if it will shrink.
     *
     * @param maxBytesPerByte by how much one copied byte can make it grow
     */
    long growth(long ownBytes, int maxBytesPerByte) {
      return Math.min(bytesToCopy * maxBytesPerByte, bytes - ownBytes);
    }
  }

  private record Answer(@JsonProperty("joins") List<Resync> resyncs) {}

  /** The stale replicas of one volume, and the space that they need together. */
  record Need(Set<PartitionId> partitions, long bytes) {}

  private static final Topic<Question, Answer> TOPIC =
      Topic.json("replicas.joins", Question.class, Answer.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  private final ServerId self;
  private final HostedLineages volumes;
  private final ReplicaControl control;
  private final PeerRpc calls;
  private final Supplier<FreeSpace> room;
  private final Worker thread = new Worker("reconcile-resyncs");
  private final Worker answering = new Worker("reconcile-sizes");
  private final Deferral deferral = new Deferral();
  private final OnDemandTask rounds =
      thread.whileNeeded(() -> deferral.lengthen(PAUSE), this::round);

  ResyncAdmission(
      ServerId self,
      HostedLineages volumes,
      ReplicaControl control,
      PeerRpc calls,
      Supplier<FreeSpace> room) {
    this.self = self;
    this.volumes = volumes;
    this.control = control;
    this.calls = calls;
    this.room = room;
  }

  void listen() {
    calls.serve(TOPIC, (from, question) -> answering.submit(() -> answer(from, question)));
  }

  /** Announces that a replica may have fallen behind. Doesn't block. */
  void wake() {
    rounds.wake();
  }

  private Answer answer(ServerId from, Question question) {
    VolumeId id = VolumeId.parse(question.volume());
    HostedLineage volume = volumes.hosted(id).orElse(null);
    if (volume == null) {
      return new Answer(List.of());
    }
    long[] bytes = volume.extents().bytesByPartition(volume.layout());
    List<Resync> resyncs = new ArrayList<>();
    for (ReplicaStatus status : control.statuses(id)) {
      Long toCopy = status.bytesToCopy().getOrDefault(from, status.stalledBytes().get(from));
      if (toCopy != null) {
        resyncs.add(new Resync(status.partition(), bytes[status.partition()], toCopy));
      }
    }
    return new Answer(resyncs);
  }

  /** Returns whether a replica is behind. */
  private boolean round() {
    List<Supplier<Need>> asked = new ArrayList<>();
    boolean isBehind = false;
    for (HostedLineage volume : volumes.allHosted()) {
      PartitionMap map = volume.map();
      if (map.entries().stream().anyMatch(entry -> entry.isBehind(self))) {
        isBehind = true;
        asked.add(ask(volume, map));
      }
    }
    try {
      List<Need> needs =
          asked.stream().map(Supplier::get).filter(need -> need.bytes() > 0).toList();
      control.holdBack(needs.isEmpty() ? Set.of() : withoutSpace(needs, room.get().freeBytes()));
    } catch (UncheckedIOException e) {
      LOG.warn(
          "The space that resyncs need is counted once the disk can be read: {}", e.getMessage());
    }
    return isBehind;
  }

  /**
   * Sends the requests; the result waits for the answers. Replicas that were never in sync are left
   * to {@link NewReplicaAdmission}.
   */
  private Supplier<Need> ask(HostedLineage volume, PartitionMap map) {
    Map<Integer, ServerId> primaries =
        control.statuses(map.volume()).stream()
            .filter(status -> status.lastInSync() > 0)
            .map(ReplicaStatus::partition)
            .filter(partition -> map.entry(partition).isBehind(self))
            .collect(
                Collectors.toMap(
                    partition -> partition, partition -> map.entry(partition).primary()));
    if (primaries.isEmpty()) {
      return () -> new Need(Set.of(), 0);
    }
    CompletableFuture<Map<ServerId, Answer>> answers =
        calls.askAll(
            Set.copyOf(primaries.values()),
            TOPIC,
            new Question(map.volume().toString()),
            ANSWER_TIMEOUT);
    return () -> {
      long[] own = volume.extents().bytesByPartition(volume.layout());
      // One copied grain decompresses its whole stripe unit.
      int perByte =
          volume.extents().hasCompressedUnits()
              ? volume.layout().unitBytes() / BlockMasks.GRAIN_BYTES
              : 1;
      List<Resync> resyncs =
          answers.join().values().stream()
              .flatMap(answer -> answer.resyncs().stream())
              .filter(resync -> primaries.containsKey(resync.partition()))
              .toList();
      return new Need(
          resyncs.stream()
              .map(resync -> new PartitionId(map.volume(), resync.partition()))
              .collect(Collectors.toSet()),
          resyncs.stream()
              .mapToLong(resync -> resync.growth(own[resync.partition()], perByte))
              .sum());
    };
  }

  /** The volumes that need least get the free space first. Returns the others' partitions. */
  static Set<PartitionId> withoutSpace(List<Need> needs, long freeBytes) {
    Set<PartitionId> held = new HashSet<>();
    long left = freeBytes;
    for (Need need : needs.stream().sorted(Comparator.comparingLong(Need::bytes)).toList()) {
      left -= need.bytes();
      if (left < 0) {
        held.addAll(need.partitions());
      }
    }
    return held;
  }

  @Override
  public void close() {
    thread.close();
    answering.close();
  }
}
