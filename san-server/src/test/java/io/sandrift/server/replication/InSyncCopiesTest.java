package io.sandrift.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.Answer;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.layer.BlockMasks;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whose blocks may stand in for a frame that this server can't read. */
@Tag("S12")
class InSyncCopiesTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");
  private static final ReplicaRecord SURE = new ReplicaRecord(5, 5, false);

  private final Map<ServerId, Consumer<Answer>> asked = new HashMap<>();
  private final InSyncCopies.Read read = new InSyncCopies.Read(() -> List.of(A, B, C), asked::put);

  @BeforeEach
  void begin() {
    read.begin(A);
  }

  @Test
  void aWipedServerSuppliesNothing() {
    answer(B, blocksOf(0, ReplicaRecord.NONE));
    answer(C, Answer.Plain.LOST);

    assertThat(result().lost().cardinality()).isEqualTo(result().count());
  }

  @Test
  void aServerThatMayHaveLostWritesSuppliesNothing() {
    answer(B, blocksOf(1, SURE.unsure()));
    answer(C, Answer.Plain.LOST);

    assertThat(result().lost().cardinality()).isEqualTo(result().count());
  }

  @Test
  void anUpToDateServerIsAwaitedAfterAWipedOneHasAnswered() {
    answer(B, blocksOf(0, ReplicaRecord.NONE));
    answer(C, blocksOf(2, SURE));

    assertThat(result().bytes().get(0)).isEqualTo((byte) 2);
  }

  private void answer(ServerId server, Answer answer) {
    Objects.requireNonNull(asked.get(server)).accept(answer);
  }

  private ReadableSectors result() {
    return Objects.requireNonNull(read.result.getNow(null));
  }

  private static Answer blocksOf(int firstByte, ReplicaRecord record) {
    ByteBuffer bytes = ByteBuffer.allocate(BlockMasks.GRAIN_BYTES).put(0, (byte) firstByte);
    ReadableSectors sectors = new ReadableSectors(bytes, new BitSet(), new BitSet());
    return new Answer.Salvaged(new SalvagedSectors(0, sectors), record, false);
  }
}
