package io.sandrift.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.Answer;
import io.sandrift.server.replication.protocol.Difference;
import io.sandrift.server.replication.protocol.Digest;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes and decodes an {@link Answer} of the replication protocol: one byte for its kind, then
 * its {@link WireFields}. DONE, the usual answer, has no bytes at all.
 */
final class AnswerCodec {
  private static final byte[] DONE = new byte[0];

  /** The answers without fields, by their kind. */
  private static final List<Answer> BARE =
      List.of(
          Answer.Plain.REFUSED,
          Answer.Plain.FAILED,
          Answer.Standing.SURE,
          Answer.Standing.UNSURE,
          Answer.Standing.NONE,
          Answer.Plain.DURABLE);

  private static final int GRANTED = 16;
  private static final int SETTLED = 18;
  private static final int SALVAGED = 19;
  private static final int DIGESTED = 24;
  private static final int COMPARED = 25;
  private static final int READ_LEASE = 26;

  private static final int OPENED = 40;
  private static final int HELD = 41;

  /** FULL is encoded as FAILED plus one byte. */
  private static final byte[] FULL = {1, 1};

  /** OPENING is encoded as REFUSED plus one byte, so earlier versions read it as REFUSED. */
  private static final byte[] OPENING = {0, 1};

  private AnswerCodec() {}

  static byte[] encode(Answer answer) {
    if (answer == Answer.Plain.DONE) {
      return DONE;
    }
    if (answer == Answer.Plain.FULL) {
      return FULL;
    }
    if (answer == Answer.Plain.OPENING) {
      return OPENING;
    }
    ByteBuf out = Unpooled.buffer();
    if (answer instanceof Answer.Granted granted) {
      out.writeByte(GRANTED).writeLong(granted.process());
      WireFields.putLinks(out, granted.left());
    } else if (answer instanceof Answer.ReadLease lease) {
      out.writeByte(READ_LEASE).writeLong(lease.nanos()).writeLong(lease.finished());
    } else if (answer instanceof Answer.Opened opened) {

      out.writeByte(OPENED).writeLong(opened.process());
      putRecord(out, opened.record());
      GrainSetCodec.putRuns(out, opened.marks());
    } else if (answer instanceof Answer.Held held) {
      GrainSetCodec.putRuns(out.writeByte(HELD), held.grains());
    } else if (answer instanceof Answer.Salvaged found) {
      ((SalvagedSectors) found.salvage()).writeAnswerTo(out.writeByte(SALVAGED));
      putRecord(out, found.record()).writeBoolean(found.isMarked());
    } else if (answer instanceof Answer.Digested digested) {
      WireFields.putList(out.writeByte(DIGESTED), digested.digest().words(), ByteBuf::writeLong);
    } else if (answer instanceof Answer.Compared compared) {
      WireFields.putList(
          out.writeByte(COMPARED), compared.differences(), AnswerCodec::putDifference);
    } else if (answer instanceof Answer.Settled settled) {
      WireFields.putList(out.writeByte(SETTLED), settled.unfinished(), WireFields::putRange);
    } else {
      out.writeByte(BARE.indexOf(answer));
    }
    return ByteBufUtil.getBytes(out);
  }

  /** Throws as {@link WireFields} does. */
  static Answer decode(byte[] bytes) {
    if (bytes.length == 0) {
      return Answer.Plain.DONE;
    }
    if (Arrays.equals(bytes, FULL)) {
      return Answer.Plain.FULL;
    }
    if (Arrays.equals(bytes, OPENING)) {
      return Answer.Plain.OPENING;
    }
    ByteBuf in = Unpooled.wrappedBuffer(bytes);
    int kind = in.readByte();
    return switch (kind) {
      case GRANTED -> new Answer.Granted(in.readLong(), WireFields.links(in));
      case READ_LEASE -> new Answer.ReadLease(in.readLong(), in.readLong());
      case OPENED -> new Answer.Opened(in.readLong(), record(in), GrainSetCodec.runs(in));
      case HELD -> new Answer.Held(GrainSetCodec.runs(in));
      case SALVAGED -> new Answer.Salvaged(SalvagedSectors.read(in), record(in), in.readBoolean());
      case SETTLED -> new Answer.Settled(WireFields.list(in, WireFields::range));
      case DIGESTED -> new Answer.Digested(new Digest(WireFields.list(in, ByteBuf::readLong)));
      case COMPARED -> new Answer.Compared(WireFields.list(in, AnswerCodec::difference));
      default -> BARE.get(kind);
    };
  }

  private static ByteBuf putRecord(ByteBuf out, ReplicaRecord record) {
    return out.writeLong(record.member())
        .writeLong(record.cleared())
        .writeBoolean(record.isUnsure());
  }

  private static ReplicaRecord record(ByteBuf in) {
    return new ReplicaRecord(in.readLong(), in.readLong(), in.readBoolean());
  }

  private static void putDifference(ByteBuf out, Difference difference) {
    WireFields.putText(out, difference.server().value());
    WireFields.putRange(out, difference.range());
  }

  private static Difference difference(ByteBuf in) {
    return new Difference(new ServerId(WireFields.text(in)), WireFields.range(in));
  }
}
