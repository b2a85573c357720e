package io.sandrift.server.monitoring.notify.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/**
 * Encodes OpenTelemetry's ExportLogsServiceRequest, and decodes its response. It uses Protocol
 * Buffers, since several collectors don't take the protocol's JSON. The few fields are not worth a
 * library. Does no I/O.
 */
final class Otlp {
  private static final int VARINT = 0;
  private static final int FIXED64 = 1;
  private static final int LENGTH_DELIMITED = 2;
  private static final int FIXED32 = 5;

  private static final int SEVERITY_INFO = 9;
  private static final int SEVERITY_WARN = 13;

  record LogRecord(Instant time, boolean isWarning, String body) {}

  private Otlp() {}

  /**
   * @param attributes of the resource that has produced the records
   */
  static byte[] request(Map<String, String> attributes, List<LogRecord> records) {
    Fields resource = new Fields();
    attributes.forEach(
        (key, value) -> resource.message(1, new Fields().text(1, key).message(2, anyValue(value))));
    Fields scopeLogs = new Fields();
    for (LogRecord record : records) {
      scopeLogs.message(
          2,
          new Fields()
              .fixed64(1, ChronoUnit.NANOS.between(Instant.EPOCH, record.time()))
              .number(2, record.isWarning() ? SEVERITY_WARN : SEVERITY_INFO)
              .text(3, record.isWarning() ? "WARN" : "INFO")
              .message(5, anyValue(record.body())));
    }
    Fields resourceLogs = new Fields().message(1, resource).message(2, scopeLogs);
    return new Fields().message(1, resourceLogs).out.toByteArray();
  }

  private static Fields anyValue(String text) {
    return new Fields().text(1, text);
  }

  /**
   * Returns {@code partial_success.rejected_log_records} of a response.
   *
   * @throws IOException if the bytes are no message
   */
  static long rejectedRecords(byte[] response) throws IOException {
    try {
      ByteBuffer rejected = field(field(ByteBuffer.wrap(response), 1, LENGTH_DELIMITED), 1, VARINT);
      return rejected.hasRemaining() ? varint(rejected) : 0;
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IOException("the message is truncated", e);
    }
  }

  /** The bytes of a field's value; none if the message lacks it. */
  private static ByteBuffer field(ByteBuffer message, int number, int type) throws IOException {
    while (message.hasRemaining()) {
      long tag = varint(message);
      int length =
          switch ((int) (tag & 7)) {
            case VARINT -> varintBytes(message.slice());
            case FIXED64 -> Long.BYTES;
            case LENGTH_DELIMITED -> (int) varint(message);
            case FIXED32 -> Integer.BYTES;
            default -> throw new IOException("a field has an unknown type");
          };
      ByteBuffer value = message.slice(message.position(), length);
      if (tag == (number << 3 | type)) {
        return value;
      }
      message.position(message.position() + length);
    }
    return message;
  }

  private static int varintBytes(ByteBuffer bytes) {
    varint(bytes);
    return bytes.position();
  }

  private static long varint(ByteBuffer bytes) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = bytes.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  /** A message that is being written. */
  private static final class Fields {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    Fields number(int field, long value) {
      write(field << 3 | VARINT);
      write(value);
      return this;
    }

    Fields fixed64(int field, long value) {
      write(field << 3 | FIXED64);
      out.writeBytes(
          ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(value).array());
      return this;
    }

    Fields text(int field, String value) {
      return bytes(field, value.getBytes(StandardCharsets.UTF_8));
    }

    Fields message(int field, Fields value) {
      return bytes(field, value.out.toByteArray());
    }

    private Fields bytes(int field, byte[] value) {
      write(field << 3 | LENGTH_DELIMITED);
      write(value.length);
      out.writeBytes(value);
      return this;
    }

    private void write(long varint) {
      long rest = varint;
      for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
        out.write((int) (rest & 0x7f) | 0x80);
      }
      out.write((int) rest);
    }
  }
}
