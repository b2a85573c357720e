package io.sandrift.server.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Partitions 0 and 1 are here, 2 and 3 elsewhere. */
class LineageGatesTest {

  private static final ServerId HERE = new ServerId("here");
  private static final ServerId ELSEWHERE = new ServerId("elsewhere");
  private static final int UNIT = StripeLayout.MIN_UNIT_BYTES;

  private final MemoryReplica memory = new MemoryReplica(UNIT);
  private final HoldingReplica store = new HoldingReplica(memory);
  private final PartitionMap map =
      new PartitionMap(
              VolumeId.random(),
              0,
              List.of(entry(HERE), entry(HERE), entry(ELSEWHERE), entry(HERE)))
          .moved(3, List.of(ELSEWHERE), List.of(ELSEWHERE));
  private final LineageGates volume =
      new LineageGates(HERE, new StripeLayout(UNIT, 4), store, map, NoRecords.of(map.volume()));
  private final NexusGate gate = open("n", 1);

  @Test
  void writtenDataAreReadBack() {
    submit(ProbeRequest.write(0, 7));
    ProbeRequest read = submit(ProbeRequest.read(0));
    assertThat(read.ends()).containsExactly(IoStatus.OK);
    assertThat(read.buffer().getByte(0)).isEqualTo((byte) 7);
  }

  @Test
  void aPartitionOfAnotherServerHasMoved() {
    assertThat(submit(ProbeRequest.write(2, 7)).ends()).containsExactly(IoStatus.MOVED);
    assertThat(memory.allocatedUnits()).isZero();
  }

  @Test
  void requestWithAnotherEpochIsAnsweredMoved() {
    ProbeRequest request = ProbeRequest.write(0, 7);
    request.setEpoch(2);
    assertThat(submit(request).ends()).containsExactly(IoStatus.MOVED);
  }

  @Test
  @Tag("S8")
  void aWriteHeldBackNeverLandsAfterANewerLoginsWrite() {
    store.hold();
    ProbeRequest old = submit(ProbeRequest.write(0, 1));
    List<NexusGate> newer = new ArrayList<>();
    volume.open("n", 2, 0, null, newer::add);
    assertThat(newer).as("the newer login waits").isEmpty();
    store.release();
    assertThat(old.ends()).containsExactly(IoStatus.OK);
    newer.get(0).submit(ProbeRequest.write(0, 2));
    assertThat(byteAt(0)).isEqualTo((byte) 2);
  }

  @Test
  @Tag("S8")
  void lateRequestFromAFencedLoginIsDropped() {
    NexusGate newer = open("n", 2);
    newer.submit(ProbeRequest.write(0, 2));
    assertThat(submit(ProbeRequest.write(0, 1)).ends()).containsExactly(IoStatus.FENCED);
    assertThat(byteAt(0)).isEqualTo((byte) 2);
  }

  @Test
  void aPartitionThatComesBackOpensOnlyWhenNoLeftoverIsBeingFreed() {
    ExclusivePartitionAccess leftovers = volume.acquireOrphaned(2);
    volume.follow(map.moved(2, List.of(HERE), List.of(HERE)));
    assertThat(volume.owns(2)).isFalse();
    leftovers.release();
    assertThat(volume.owns(2)).isTrue();
  }

  @Test
  void allocationQueryReachesTheStore() {
    ByteBuf one = Unpooled.wrappedBuffer(new byte[] {1});
    memory.write(1, 0, one, 0, 1, status -> {});
    ProbeRequest request =
        submit(new ProbeRequest(Operation.ALLOCATION, 0, 0, Unpooled.EMPTY_BUFFER, 4, () -> {}));
    assertThat(request.ends()).containsExactly(IoStatus.OK);
    assertThat(request.allocated().stream()).containsExactly(1);
  }

  @Test
  void aFlushReachesTheStore() {
    assertThat(flush(map.version()).ends()).containsExactly(IoStatus.OK);
    assertThat(memory.flushes()).isOne();
  }

  @Test
  void flushByAnOutdatedMapIsAnsweredMoved() {
    volume.follow(elsewhere(1));
    assertThat(flush(map.version()).ends()).containsExactly(IoStatus.MOVED);
    assertThat(flush(map.version() + 1).ends()).containsExactly(IoStatus.OK);
    assertThat(memory.flushes()).isOne();
  }

  @Test
  void aFlushInFlightWhenAPartitionLeavesEndsAsTheStoreSays() {
    store.hold();
    ProbeRequest flush = flush(map.version());
    volume.follow(elsewhere(0));
    store.release();
    assertThat(flush.ends()).containsExactly(IoStatus.OK);
  }

  @Test
  void aNewerMapGivesAndTakesPartitions() {
    volume.follow(
        map.moved(0, List.of(ELSEWHERE), List.of(ELSEWHERE))
            .moved(2, List.of(HERE), List.of(HERE)));
    assertThat(submit(ProbeRequest.write(0, 1)).ends()).containsExactly(IoStatus.MOVED);
    ProbeRequest taken = ProbeRequest.write(2, 1);
    taken.setEpoch(2);
    assertThat(submit(taken).ends()).containsExactly(IoStatus.OK);
  }

  @Test
  void anOlderMapChangesNothing() {
    volume.follow(
        new PartitionMap(
            map.volume(), 0, List.of(entry(HERE), entry(HERE), entry(HERE), entry(HERE))));
    assertThat(submit(ProbeRequest.write(3, 1)).ends()).containsExactly(IoStatus.MOVED);
  }

  @Test
  void requestMustStayWithinItsUnit() {
    assertThat(volume.allows(Operation.WRITE, UNIT - 4, 4)).isTrue();
    assertThat(volume.allows(Operation.WRITE, UNIT - 4, 5)).isFalse();
    assertThat(volume.allows(Operation.READ, Integer.MAX_VALUE, Integer.MAX_VALUE)).isFalse();
    assertThat(volume.allows(Operation.COMPARE_AND_WRITE, UNIT - 4, 5)).isFalse();
  }

  @Test
  void eachKindOfRequestDoesItsOwn() {
    submit(ProbeRequest.write(0, 0b0110));
    submit(of(Operation.OR, 0b1010));
    assertThat(byteAt(0)).isEqualTo((byte) 0b1110);
    assertThat(submit(of(Operation.COMPARE_AND_WRITE, 0b1110, 5)).ends())
        .containsExactly(IoStatus.OK);
    assertThat(byteAt(0)).isEqualTo((byte) 5);
    submit(of(Operation.ZERO));
    assertThat(byteAt(0)).isZero();
  }

  @Test
  void aMiscompareTellsWhere() {
    submit(ProbeRequest.write(0, 7));
    ProbeRequest compare =
        submit(
            new ProbeRequest(
                Operation.COMPARE_AND_WRITE,
                0,
                0,
                Unpooled.wrappedBuffer(new byte[] {7, 1, 0, 0}),
                2,
                () -> {}));
    assertThat(compare.ends()).containsExactly(IoStatus.MISCOMPARE);
    assertThat(compare.mismatchOffset()).isOne();
  }

  /** These counters drive repartitioning and are displayed. */
  @Test
  void partitionActivityIsCounted() {
    submit(ProbeRequest.write(0, 7));
    submit(ProbeRequest.write(0, 8));
    submit(ProbeRequest.read(0));
    submit(atomic(0));
    assertThat(volume.traffic(0)).isEqualTo(new PartitionTraffic(1, 3, 1, 4));
    assertThat(volume.traffic(0).operations()).isEqualTo(4);
    assertThat(volume.traffic(0).bytes()).isEqualTo(5);
    assertThat(volume.activity()).containsExactly(new PartitionActivity(0, 4, 5, 0));
    volume.follow(elsewhere(0));
    assertThat(volume.activity()).as("it is another server's now").isEmpty();
  }

  /** If an ended request still counted as in flight, the initiator could never log in again. */
  @Test
  @Tag("S8")
  void nextLoginWaitsForNoEndedRequestWhateverItsStatus() {
    flush(map.version());
    volume.follow(elsewhere(1));
    flush(map.version());
    submit(new ProbeRequest(Operation.ALLOCATION, 0, 0, Unpooled.EMPTY_BUFFER, 4, () -> {}));
    submit(ProbeRequest.write(0, 7));
    submit(ProbeRequest.write(2, 7));
    submit(atomic(0));
    assertThat(open("n", 2).enter()).isTrue();
  }

  @Test
  void aNexusThatHasLeftIsLetInNoMore() {
    ProbeRequest before = ProbeRequest.write(0, 7);
    gate.submit(before);
    volume.close(gate);
    ProbeRequest after = ProbeRequest.write(0, 8);
    gate.submit(after);
    assertThat(before.ends()).containsExactly(IoStatus.OK);
    assertThat(after.ends()).containsExactly(IoStatus.FENCED);
  }

  private static ProbeRequest of(Operation operation, int... bytes) {
    byte[] data = new byte[bytes.length];
    for (int i = 0; i < data.length; i++) {
      data[i] = (byte) bytes[i];
    }
    return new ProbeRequest(operation, 0, 0, Unpooled.wrappedBuffer(data), 1, () -> {});
  }

  /** Two bytes: the last of {@code unit}. */
  private static ProbeRequest atomic(long unit) {
    return new ProbeRequest(
        Operation.OR, unit, UNIT - 2, Unpooled.wrappedBuffer(new byte[] {9, 9}), 2, () -> {});
  }

  private ProbeRequest flush(int version) {
    ProbeRequest flush =
        new ProbeRequest(Operation.FLUSH, 0, 0, Unpooled.EMPTY_BUFFER, 0, () -> {});
    flush.setEpoch(version);
    return submit(flush);
  }

  /** The next map, in which that partition of this server has left. */
  private PartitionMap elsewhere(int partition) {
    return new PartitionMap(
        map.volume(),
        map.version() + 1,
        map.moved(partition, List.of(ELSEWHERE), List.of(ELSEWHERE)).entries());
  }

  private byte byteAt(long unit) {
    ByteBuf buffer = Unpooled.wrappedBuffer(new byte[1]);
    memory.read(unit, 0, buffer, 0, 1, status -> {});
    return buffer.getByte(0);
  }

  private ProbeRequest submit(ProbeRequest request) {
    gate.submit(request);
    return request;
  }

  private NexusGate open(String nexus, long epoch) {
    List<NexusGate> opened = new ArrayList<>();
    volume.open(nexus, epoch, 0, null, opened::add);
    return opened.get(0);
  }

  private static PartitionState entry(ServerId server) {
    return PartitionState.first(List.of(server));
  }
}
