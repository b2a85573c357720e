package io.sandrift.deploy.images.export;

import io.sandrift.deploy.images.Chunk;
import io.sandrift.deploy.images.Sink;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Writes chunks in the export file format. Until {@link #finish} is called, a reader rejects the
 * output as truncated.
 */
public final class ExportWriter implements Sink {

  private final DataOutputStream out;
  private final CRC32C sum = new CRC32C();

  /** Adjacent ranges of zeros are merged here into one record. */
  private Chunk zeros = Chunk.zeros(0, 0);

  private ExportWriter(OutputStream out) {
    this.out = new DataOutputStream(new BufferedOutputStream(out, 64 << 10));
  }

  /**
   * Writes the header. The stream stays the caller's to close.
   *
   * @param takesLost whether chunks may be lost ones, which needs the newer format
   */
  public static ExportWriter begin(OutputStream out, ExportHeader header, boolean takesLost)
      throws IOException {
    ExportWriter writer = new ExportWriter(out);
    int version = takesLost ? ExportFormat.VERSION_WITH_LOST : ExportFormat.VERSION;
    writer.write(ByteBuffer.wrap(ExportFormat.magic()));
    writer.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, version));
    writer.writeRecord(ExportFormat.HEADER, 0, ByteBuffer.wrap(header.encode()));
    return writer;
  }

  @Override
  public void put(Chunk chunk) throws IOException {
    ByteBuffer data = chunk.data();
    if (data != null || chunk.isLost() || chunk.offset() != zeros.end()) {
      writeZeros();
    }
    if (chunk.isLost()) {
      writeHead(ExportFormat.LOST, chunk.offset(), chunk.length());
    } else if (data == null) {
      zeros = Chunk.zeros(chunk.offset() - zeros.length(), zeros.length() + chunk.length());
    } else {
      writeRecord(ExportFormat.DATA, chunk.offset(), data);
    }
  }

  public void finish() throws IOException {
    writeZeros();
    writeHead(ExportFormat.END, 0, 0);
    out.flush();
  }

  private void writeZeros() throws IOException {
    if (zeros.length() > 0) {
      writeHead(ExportFormat.ZERO, zeros.offset(), zeros.length());
      zeros = Chunk.zeros(0, 0);
    }
  }

  private void writeRecord(int kind, long offset, ByteBuffer payload) throws IOException {
    writeHead(kind, offset, payload.limit());
    write(payload);
    out.writeInt((int) sum.getValue());
  }

  private void writeHead(int kind, long offset, long length) throws IOException {
    write(
        ByteBuffer.allocate(ExportFormat.HEAD_BYTES).putInt(kind).putLong(offset).putLong(length));
    out.writeInt((int) sum.getValue());
  }

  private void write(ByteBuffer bytes) throws IOException {
    sum.update(bytes.array(), bytes.arrayOffset(), bytes.limit());
    out.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
  }
}
