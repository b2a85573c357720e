package io.sandrift.server.hosting.lun;

import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * A message between servers about a logical unit's shared SCSI state. Its encoding is big-endian,
 * with these lengths in bytes: 1 kind | 16 volume id | 8 revision | state. The reply is one byte,
 * an {@link Answer}.
 *
 * @param content the stored state for {@link Kind#TAKE_OVER}; otherwise empty
 */
record LunStateMessage(Kind kind, VolumeId volume, long revision, byte[] content) {

  /** The topic of these calls. */
  static final Topic<byte[], byte[]> TOPIC = Topic.binary("unit.state");

  /** The topic of {@link Kind#FENCE}. */
  static final Topic<byte[], byte[]> FENCE_TOPIC = Topic.binary("unit.fence");

  /** The topic of {@link Kind#IS_SETTLED}. */
  static final Topic<byte[], byte[]> SETTLED_TOPIC = Topic.binary("unit.settled");

  private static final int HEADER_BYTES = 25;

  /** The requested action. */
  enum Kind {
    /** Adopt the state; answered once all commands that it aborts have ended. */
    TAKE_OVER(1),
    /** All servers have adopted the revision, so it takes effect. */
    SETTLE(2),
    /** See {@link LoginFence#fenceRevoked}. */
    FENCE(3),
    /** Asks whether the revision is settled there; {@link Answer#DONE} means that it is. */
    IS_SETTLED(4);

    private final int wireValue;

    Kind(int wireValue) {
      this.wireValue = wireValue;
    }

    Topic<byte[], byte[]> topic() {
      return switch (this) {
        case TAKE_OVER, SETTLE -> TOPIC;
        case FENCE -> FENCE_TOPIC;
        case IS_SETTLED -> SETTLED_TOPIC;
      };
    }
  }

  /** The action's result. */
  enum Answer {
    /** The volume isn't served here. */
    NOT_SERVED(0),
    /** Done. */
    DONE(1);

    private final int wireValue;

    Answer(int wireValue) {
      this.wireValue = wireValue;
    }
  }

  byte[] encode() {
    return ByteBuffer.allocate(HEADER_BYTES + content.length)
        .put((byte) kind.wireValue)
        .putLong(volume.value().getMostSignificantBits())
        .putLong(volume.value().getLeastSignificantBits())
        .putLong(revision)
        .put(content)
        .array();
  }

  /**
   * @throws IllegalArgumentException if the bytes are not a valid message
   */
  static LunStateMessage decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      Kind kind = kind(in.get());
      VolumeId volume = new VolumeId(new UUID(in.getLong(), in.getLong()));
      long revision = in.getLong();
      byte[] content = new byte[in.remaining()];
      in.get(content);
      return new LunStateMessage(kind, volume, revision, content);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException(
          "a unit's message ends early, after " + bytes.length + " bytes", e);
    }
  }

  static byte[] answer(Answer answer) {
    return new byte[] {(byte) answer.wireValue};
  }

  static Answer decodeAnswer(byte[] bytes) {
    for (Answer answer : Answer.values()) {
      if (bytes.length == 1 && bytes[0] == answer.wireValue) {
        return answer;
      }
    }
    throw new IllegalArgumentException("an answer to a unit's message can't be read");
  }

  private static Kind kind(int wireValue) {
    for (Kind kind : Kind.values()) {
      if (kind.wireValue == wireValue) {
        return kind;
      }
    }
    throw new IllegalArgumentException("a unit's message has kind " + wireValue);
  }
}
