package io.sandrift.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.sandrift.server.replication.protocol.Content;
import io.sandrift.server.replication.protocol.LinkId;
import io.sandrift.server.replication.protocol.Message;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.replication.protocol.Range;
import io.sandrift.server.replication.protocol.RequestId;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.volume.lineage.View;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes a {@link Message} of the replication protocol: one byte for its kind, then
 * its {@link WireFields} in the record's order. The data of a write come last; a write of zeros has
 * none.
 */
final class MessageCodec {
  private static final int ASK_LEASE = 1;
  private static final int OPEN = 2;
  private static final int WRITE = 3;
  private static final int COMPLETE = 4;
  private static final int CLEAR = 6;
  private static final int RELEASE = 7;
  private static final int ASK_STANDING = 8;
  private static final int SETTLE = 9;

  /** A write whose content is a {@link CopiedPart}. */
  private static final int COPY = 10;

  /** A write whose content is {@link SalvagedSectors}. */
  private static final int REPAIR = 11;

  private static final int ASK_SALVAGE = 12;
  private static final int ASK_REPAIR = 13;

  private static final int ASK_HISTORY_DIGEST = 24;
  private static final int ASK_COMPARISON = 26;

  private static final int ASK_READ_LEASE = 27;
  private static final int RETURN_READ_LEASE = 28;

  private static final int SYNC = 29;

  private static final int ASK_EQUALIZING = 31;

  private static final int DURABLE_WRITE = 32;

  private static final int SKIP = 40;

  /**
   * As {@link #COPY}, with several grains. Their lengths come before their bytes. A byte of 1 may
   * follow, which says that the source has the unit compressed, and then the list of unverified
   * blocks. Release 0.8 would ignore that list, and so isn't sent such a copy.
   */
  private static final int COPY_RUN = 41;

  private static final int ASK_CHECKSUM_DIGEST = 42;
  private static final int ASK_DATA_DIGEST = 43;

  /** By their number on the wire. */
  private static final List<Message.Clear.Step> STEPS =
      List.of(Message.Clear.Step.TURN, Message.Clear.Step.SYNC, Message.Clear.Step.DROP);

  private static final int USUAL_BYTES = 128;

  /** Up to here, copying data costs less than sending them as a buffer of their own. */
  private static final int COPIED_BYTES = 8192;

  private MessageCodec() {}

  /** Returns a buffer that is the caller's to release. */
  static ByteBuf encode(Message message) {
    if (message instanceof Message.Write write) {
      return encodeWrite(write);
    }
    ByteBuf out = ByteBufAllocator.DEFAULT.directBuffer(USUAL_BYTES);
    if (message instanceof Message.Sync sync) {
      begin(out, SYNC, sync, sync.link()).writeLong(sync.number());
    } else if (message instanceof Message.AskReadLease ask) {
      begin(out, ASK_READ_LEASE, ask, ask.link()).writeBoolean(ask.wantsLease());
    } else if (message instanceof Message.ReturnReadLease returned) {
      begin(out, RETURN_READ_LEASE, returned, returned.link());
    } else if (message instanceof Message.AskLease ask) {
      out.writeByte(ASK_LEASE).writeLong(ask.process());
      WireFields.putLinks(out, ask.heard());
    } else if (message instanceof Message.Open open) {
      begin(out, OPEN, open, open.link()).writeLong(open.process());
      WireFields.putEntry(out, open.entry());
      out.writeLong(open.cleared());
      WireFields.putIds(out, open.ids());
      out.writeBoolean(true); // release 0.8 expects this byte
    } else if (message instanceof Message.Skip skip) {
      GrainSetCodec.putRuns(begin(out, SKIP, skip, skip.link()), skip.grains());
    } else if (message instanceof Message.Complete complete) {
      WireFields.putEntry(begin(out, COMPLETE, complete, complete.link()), complete.entry());
      WireFields.putIds(out, complete.ids());
    } else if (message instanceof Message.Clear clear) {
      begin(out, CLEAR, clear, clear.link())
          .writeByte(STEPS.indexOf(clear.step()))
          .writeLong(clear.epoch());
    } else if (message instanceof Message.Release release) {
      WireFields.putEntry(begin(out, RELEASE, release, release.link()), release.entry());
      out.writeBoolean(release.isWhole());
      if (release.hasReaders()) {
        out.writeBoolean(true);
      }
    } else if (message instanceof Message.AskStanding ask) {
      WireFields.putEntry(begin(out, ASK_STANDING, ask), ask.entry());
    } else if (message instanceof Message.AskSalvage ask) {
      WireFields.putRange(begin(out, ASK_SALVAGE, ask, ask.link()), ask.range());
      out.writeLong(ask.view());
    } else if (message instanceof Message.AskRepair ask) {
      WireFields.putRange(begin(out, ASK_REPAIR, ask), ask.range());
      out.writeLong(ask.view());
    } else if (message instanceof Message.AskHistoryDigest ask) {
      WireFields.putRange(begin(out, ASK_HISTORY_DIGEST, ask, ask.link()), ask.grain());
    } else if (message instanceof Message.AskViewDigest ask) {
      int kind = ask.readsData() ? ASK_DATA_DIGEST : ASK_CHECKSUM_DIGEST;
      WireFields.putRange(begin(out, kind, ask, ask.link()), ask.range());
      WireFields.putList(out, ask.views(), ByteBuf::writeLong);

    } else if (message instanceof Message.AskComparison ask) {
      WireFields.putRange(
          begin(out, ask.keepsPrimary() ? ASK_EQUALIZING : ASK_COMPARISON, ask), ask.range());
    } else if (message instanceof Message.Settle settle) {
      WireFields.putEntry(begin(out, SETTLE, settle), settle.entry());
    }
    return out;
  }

  private static ByteBuf encodeWrite(Message.Write write) {
    if (write.content() instanceof CopiedPart part) {
      return encodeCopy(write, part.history());
    }
    if (write.content() instanceof SalvagedSectors good) {
      return good.writeRepairTo(beginWrite(REPAIR, write, good.length()));
    }
    Payload data = (Payload) write.content();
    boolean isCopied = data.length() <= COPIED_BYTES;
    ByteBuf out =
        beginWrite(
            write.wantsDurability() ? DURABLE_WRITE : WRITE, write, isCopied ? data.length() : 0);
    WireFields.putView(out, data.view());
    return isCopied
        ? out.writeBytes(data.buffer().nioBuffer(data.index(), data.length()))
        : Unpooled.wrappedBuffer(out, data.retainedSlice());
  }

  private static ByteBuf encodeCopy(Message.Write write, HistoryPart part) {
    boolean hasTrailer = part.isCompressed() || !part.doubts().isEmpty();
    boolean isRun = part.grains().size() > 1 || hasTrailer;
    ByteBuf out = beginWrite(isRun ? COPY_RUN : COPY, write, 0).writeShort(part.firstGrain());
    if (isRun) {
      WireFields.putList(
          out, part.grains(), (to, grain) -> to.writeInt(grain.bytes().readableBytes()));
    }
    List<ByteBuf> buffers = new ArrayList<>(List.of(out));
    part.retained().grains().forEach(grain -> buffers.add(grain.bytes()));
    if (hasTrailer) {
      ByteBuf trailer = ByteBufAllocator.DEFAULT.directBuffer().writeBoolean(part.isCompressed());
      if (!part.doubts().isEmpty()) {
        WireFields.putList(trailer, part.doubts(), MessageCodec::putUnverified);
      }
      buffers.add(trailer);
    }
    return Unpooled.wrappedBuffer(buffers.toArray(ByteBuf[]::new));
  }

  private static void putUnverified(ByteBuf out, HistoryPart.UnverifiedBlock block) {
    out.writeLong(block.layer().branch()).writeLong(block.layer().number());
    out.writeInt(block.offset()).writeLong(block.sum());
  }

  private static HistoryPart.UnverifiedBlock unverified(ByteBuf in) {
    HistoryPart.UnverifiedBlock block =
        new HistoryPart.UnverifiedBlock(
            new LayerKey(in.readLong(), in.readLong()), in.readInt(), in.readLong());
    if (block.offset() < 0 || !BlockChecksum.isUnverified(block.sum())) {
      throw new IllegalArgumentException("this is no unverified block: " + block);
    }
    return block;
  }

  private static ByteBuf beginWrite(int kind, Message.Write write, int dataBytes) {
    ByteBuf out = ByteBufAllocator.DEFAULT.directBuffer(USUAL_BYTES + dataBytes);
    begin(out, kind, write, write.link()).writeLong(write.number()).writeLong(write.finished());
    WireFields.putRange(out, write.range());
    RequestId id = write.id();
    out.writeBoolean(id != null);
    if (id != null) {
      WireFields.putId(out, id);
    }
    return out;
  }

  private static ByteBuf begin(ByteBuf out, int kind, Message.OfPartition message) {
    WireFields.putPartition(out.writeByte(kind), message.partition());
    return out;
  }

  private static ByteBuf begin(ByteBuf out, int kind, Message.OfPartition message, LinkId link) {
    WireFields.putLink(begin(out, kind, message), link);
    return out;
  }

  /** The data of a write stay in the buffer. Throws as {@link WireFields} does. */
  static Message decode(ByteBuf in) {
    int kind = in.readByte();
    if (kind == ASK_LEASE) {
      return new Message.AskLease(in.readLong(), WireFields.links(in));
    }
    PartitionId partition = WireFields.partition(in);
    return switch (kind) {
      case WRITE, DURABLE_WRITE, COPY, COPY_RUN, REPAIR -> decodeWrite(kind, partition, in);
      case SYNC -> new Message.Sync(partition, WireFields.link(in), in.readLong());
      case ASK_READ_LEASE ->
          new Message.AskReadLease(partition, WireFields.link(in), in.readBoolean());
      case RETURN_READ_LEASE -> new Message.ReturnReadLease(partition, WireFields.link(in));
      case OPEN -> {
        Message open =
            new Message.Open(
                partition,
                WireFields.link(in),
                in.readLong(),
                WireFields.entry(in),
                in.readLong(),
                WireFields.ids(in));
        in.skipBytes(1); // sent for release 0.8
        yield open;
      }
      case SKIP -> new Message.Skip(partition, WireFields.link(in), GrainSetCodec.runs(in));
      case COMPLETE ->
          new Message.Complete(
              partition, WireFields.link(in), WireFields.entry(in), WireFields.ids(in));
      case CLEAR ->
          new Message.Clear(
              partition, WireFields.link(in), STEPS.get(in.readByte()), in.readLong());
      case RELEASE ->
          new Message.Release(
              partition,
              WireFields.link(in),
              WireFields.entry(in),
              in.readBoolean(),
              in.isReadable() && in.readBoolean());
      case ASK_STANDING -> new Message.AskStanding(partition, WireFields.entry(in));
      case ASK_SALVAGE ->
          new Message.AskSalvage(
              partition, WireFields.link(in), WireFields.range(in), in.readLong());
      case ASK_REPAIR -> new Message.AskRepair(partition, WireFields.range(in), in.readLong());
      case ASK_HISTORY_DIGEST ->
          new Message.AskHistoryDigest(partition, WireFields.link(in), WireFields.range(in));
      case ASK_CHECKSUM_DIGEST, ASK_DATA_DIGEST ->
          new Message.AskViewDigest(
              partition,
              WireFields.link(in),
              WireFields.range(in),
              WireFields.list(in, ByteBuf::readLong),
              kind == ASK_DATA_DIGEST);
      case ASK_COMPARISON, ASK_EQUALIZING ->
          new Message.AskComparison(partition, WireFields.range(in), kind == ASK_EQUALIZING);
      case SETTLE -> new Message.Settle(partition, WireFields.entry(in));
      default -> throw new IllegalArgumentException("there is no message of kind " + kind);
    };
  }

  private static Message decodeWrite(int kind, PartitionId partition, ByteBuf in) {
    LinkId link = WireFields.link(in);
    long number = in.readLong();
    long finished = in.readLong();
    Range range = WireFields.range(in);
    RequestId id = in.readBoolean() ? WireFields.id(in) : null;
    Content content =
        switch (kind) {
          case COPY -> CopiedPart.received(in.readUnsignedShort(), List.of(in), false, List.of());
          case COPY_RUN ->
              CopiedPart.received(
                  in.readUnsignedShort(),
                  WireFields.list(in, ByteBuf::readInt).stream().map(in::readSlice).toList(),
                  in.isReadable() && in.readBoolean(),
                  in.isReadable() ? WireFields.list(in, MessageCodec::unverified) : List.of());
          case REPAIR -> SalvagedSectors.readRepair(in);
          default -> payload(range, in);
        };
    return new Message.Write(
        partition, link, number, finished, range, content, id, kind == DURABLE_WRITE);
  }

  private static Payload payload(Range range, ByteBuf in) {
    View view = WireFields.view(in);
    if (in.isReadable() && in.readableBytes() != range.length()) {
      throw new IllegalArgumentException(in.readableBytes() + " bytes for " + range);
    }
    return in.isReadable() ? Payload.of(view, in) : Payload.zeros(view);
  }
}
