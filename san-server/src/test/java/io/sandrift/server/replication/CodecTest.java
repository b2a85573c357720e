package io.sandrift.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.Answer;
import io.sandrift.server.replication.protocol.Difference;
import io.sandrift.server.replication.protocol.Digest;
import io.sandrift.server.replication.protocol.GrainSet;
import io.sandrift.server.replication.protocol.LinkId;
import io.sandrift.server.replication.protocol.Message;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.replication.protocol.Range;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.replication.protocol.RequestId;
import io.sandrift.server.replication.protocol.RequestIds;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.partition.PartitionState;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("S12")
class CodecTest {
  private static final PartitionId PARTITION = new PartitionId(new VolumeId(new UUID(1, 2)), 3);
  private static final LinkId LINK = new LinkId(4, 5);
  private static final RequestId ID = new RequestId("hôte", 6, 7);
  private static final PartitionState ENTRY =
      new PartitionState(
          8, List.of(new ServerId("a"), new ServerId("b")), List.of(new ServerId("b")));

  private static final SalvagedSectors SALVAGE =
      new SalvagedSectors(
          18,
          new ReadableSectors(
              ByteBuffer.allocate(1024).put(3, (byte) 1),
              BitSet.valueOf(new long[] {2}),
              new BitSet()));

  static List<Message> messages() {
    RequestIds.Known ids = new RequestIds.Known(9, List.of(ID));
    return List.of(
        new Message.AskLease(10, Map.of(PARTITION, LINK)),
        new Message.Open(PARTITION, LINK, 11, ENTRY, 12, ids),
        new Message.Write(
            PARTITION,
            LINK,
            14,
            13,
            new Range(1L << 40, 512),
            Payload.zeros(new View(2, 3, View.NOW, new View(0, 1, 1, null))),
            ID),
        new Message.Write(
            PARTITION, LINK, 14, 13, new Range(0, 1 << 20), CopiedPart.EMPTY_UNIT, null),
        new Message.Write(
            PARTITION,
            LINK,
            14,
            13,
            new Range(0, 1 << 20),
            CopiedPart.received(
                3, List.of(Unpooled.copyInt(1, 2), Unpooled.copyInt(3)), false, List.of()),
            null),
        new Message.Complete(PARTITION, LINK, ENTRY, ids),
        new Message.AskReadLease(PARTITION, LINK, true),
        new Message.ReturnReadLease(PARTITION, LINK),
        new Message.AskHistoryDigest(PARTITION, LINK, new Range(0, 1 << 16)),
        new Message.AskViewDigest(PARTITION, LINK, new Range(0, 1 << 20), List.of(0L, 7L), true),
        new Message.AskViewDigest(PARTITION, LINK, new Range(0, 1 << 20), List.of(0L), false),
        new Message.AskComparison(PARTITION, new Range(0, 1 << 20), true),
        new Message.AskSalvage(PARTITION, LINK, new Range(512, 1024), 16),
        new Message.AskRepair(PARTITION, new Range(512, 1024), 17),
        new Message.Write(PARTITION, LINK, 14, 13, new Range(512, 1024), SALVAGE, null),
        new Message.Write(
            PARTITION, LINK, 15, 13, new Range(0, 512), Payload.zeros(View.PLAIN), null, true),
        new Message.Clear(PARTITION, LINK, Message.Clear.Step.DROP, 15),
        new Message.Release(PARTITION, LINK, ENTRY, true, false),
        new Message.AskStanding(PARTITION, ENTRY),
        new Message.Settle(PARTITION, ENTRY));
  }

  static List<Answer> answers() {
    return List.of(
        Answer.Plain.DONE,
        Answer.Plain.DURABLE,
        Answer.Plain.REFUSED,
        Answer.Plain.FAILED,
        Answer.Plain.FULL,
        Answer.Plain.OPENING,
        new Answer.Digested(new Digest(List.of(1L, -2L))),
        new Answer.Compared(List.of(new Difference(new ServerId("a"), new Range(7, 8)))),
        new Answer.ReadLease(7, 8),
        Answer.Standing.SURE,
        Answer.Standing.UNSURE,
        Answer.Standing.NONE,
        new Answer.Salvaged(
            new SalvagedSectors(
                18,
                new ReadableSectors(
                    ByteBuffer.allocate(512), new BitSet(), BitSet.valueOf(new long[] {1}))),
            new ReplicaRecord(3, 2, true),
            false),
        new Answer.Granted(1, Map.of(PARTITION, LINK)),
        new Answer.Opened(2, new ReplicaRecord(4, 3, true), grains(0, 3, 131_000, 400_000)),
        new Answer.Opened(2, new ReplicaRecord(4, 3, true), grains(0, 3, 131_000, 1 << 30)),
        new Answer.Held(grains()),
        new Answer.Settled(List.of(new Range(7, 8))));
  }

  @ParameterizedTest
  @MethodSource("messages")
  void aMessageArrivesAsItWasSent(Message message) {
    assertThat(MessageCodec.decode(sent(message))).isEqualTo(message);
  }

  @Test
  void aCopySaysThatItsSourceIsCompressedInALastByteThatOlderServersIgnore() {
    ByteBuf bytes = sent(copyOfOneGrain(true));

    assertThat(MessageCodec.decode(bytes.slice())).isEqualTo(copyOfOneGrain(true));
    assertThat(MessageCodec.decode(bytes.slice(0, bytes.readableBytes() - 1)))
        .isEqualTo(copyOfOneGrain(false));
  }

  @Test
  void aCopiedBlockThatIsUnverifiedArrivesAsSuch() {
    List<HistoryPart.UnverifiedBlock> blocks =
        List.of(new HistoryPart.UnverifiedBlock(new LayerKey(1, 2), 4096, BlockChecksum.LOST));
    CopiedPart part = CopiedPart.received(0, List.of(Unpooled.copyInt(1, 2)), false, blocks);

    Message arrived =
        MessageCodec.decode(
            sent(new Message.Write(PARTITION, LINK, 14, 13, new Range(0, 1 << 20), part, null)));

    assertThat(((CopiedPart) ((Message.Write) arrived).content()).history().doubts())
        .isEqualTo(blocks);
  }

  private static Message copyOfOneGrain(boolean isCompressed) {
    CopiedPart part =
        CopiedPart.received(3, List.of(Unpooled.copyInt(1, 2)), isCompressed, List.of());
    return new Message.Write(PARTITION, LINK, 14, 13, new Range(0, 1 << 20), part, null);
  }

  @ParameterizedTest
  @MethodSource("messages")
  void aMessageThatIsCutShortIsRefused(Message message) {
    ByteBuf whole = sent(message);
    for (int length = 0; length < whole.readableBytes(); length++) {
      ByteBuf part = whole.slice(0, length);
      assertThatThrownBy(() -> MessageCodec.decode(part))
          .isInstanceOf(IndexOutOfBoundsException.class);
    }
  }

  @ParameterizedTest
  @MethodSource("answers")
  void anAnswerArrivesAsItWasSent(Answer answer) {
    assertThat(AnswerCodec.decode(AnswerCodec.encode(answer))).isEqualTo(answer);
  }

  @Test
  void aReleaseTellsOfReaders() {
    Message release = new Message.Release(PARTITION, LINK, ENTRY, false, true);

    assertThat(MessageCodec.decode(sent(release))).isEqualTo(release);
  }

  @Test
  void aWriteWithFewerBytesThanItsRangeIsRefused() {
    ByteBuf write =
        sent(
            new Message.Write(
                PARTITION,
                LINK,
                1,
                1,
                new Range(0, 512),
                Payload.of(View.PLAIN, Unpooled.wrappedBuffer(new byte[511])),
                null));

    assertThatThrownBy(() -> MessageCodec.decode(write)).hasMessageContaining("511 bytes");
  }

  @Test
  void theMarksOfAFullTerabyteAreShort() {
    Answer opened = new Answer.Opened(1, ReplicaRecord.NONE, grains(0, 1 << 24));

    assertThat(AnswerCodec.encode(opened)).hasSizeLessThan(4096);
  }

  @Test
  void aMarkAtTheEndOfTheLargestPartitionTakesAFewBytes() {
    Answer opened = new Answer.Opened(1, ReplicaRecord.NONE, grains((1 << 30) - 1, 1 << 30));

    assertThat(AnswerCodec.encode(opened)).hasSizeLessThan(64);
  }

  @Test
  void theMessagesOfASparseResyncArriveAsTheyWereSent() {
    Message open =
        new Message.Open(PARTITION, LINK, 1, ENTRY, 2, new RequestIds.Known(0, List.of()));
    Message skip = new Message.Skip(PARTITION, LINK, grains(16, 32, 1 << 20, 1 << 21));

    assertThat(MessageCodec.decode(sent(open))).isEqualTo(open);
    assertThat(ByteBufUtil.getBytes(sent(open))).as("0.5 looks for this byte").endsWith(1);
    assertThat(MessageCodec.decode(sent(skip))).isEqualTo(skip);
  }

  private static GrainSet grains(int... edges) {
    GrainSet grains = new GrainSet();
    for (int i = 0; i < edges.length; i += 2) {
      grains.add(edges[i], edges[i + 1]);
    }
    return grains;
  }

  private static ByteBuf sent(Message message) {
    ByteBuf encoded = MessageCodec.encode(message);
    try {
      return Unpooled.wrappedBuffer(ByteBufUtil.getBytes(encoded));
    } finally {
      encoded.release();
    }
  }

  @Test
  void fullBeginsLikeFailed() {
    assertThat(AnswerCodec.encode(Answer.Plain.FULL))
        .startsWith(AnswerCodec.encode(Answer.Plain.FAILED));
  }
}
