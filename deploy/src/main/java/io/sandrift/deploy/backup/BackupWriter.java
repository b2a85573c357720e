package io.sandrift.deploy.backup;

import io.sandrift.deploy.copy.Chunk;
import io.sandrift.deploy.copy.Sink;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Writes a backup. Until {@link #finish}, what it has written is refused as truncated. */
public final class BackupWriter implements Sink {

  private final DataOutputStream out;
  private final CRC32C sum = new CRC32C();

  /** Held back, so that neighbours become one record. */
  private Chunk zeros = Chunk.zeros(0, 0);

  private BackupWriter(OutputStream out) {
    this.out = new DataOutputStream(new BufferedOutputStream(out, 64 << 10));
  }

  /** Writes the header. The stream stays the caller's to close. */
  public static BackupWriter begin(OutputStream out, BackupHeader header) throws IOException {
    return begin(out, header, false);
  }

  /**
   * @param takesLost whether chunks may be lost ones, which needs the newer format
   */
  public static BackupWriter begin(OutputStream out, BackupHeader header, boolean takesLost)
      throws IOException {
    BackupWriter writer = new BackupWriter(out);
    int version = takesLost ? BackupFormat.VERSION_WITH_LOST : BackupFormat.VERSION;
    writer.write(ByteBuffer.wrap(BackupFormat.magic()));
    writer.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, version));
    writer.writeRecord(BackupFormat.HEADER, 0, ByteBuffer.wrap(header.encode()));
    return writer;
  }

  @Override
  public void put(Chunk chunk) throws IOException {
    ByteBuffer data = chunk.data();
    if (data != null || chunk.isLost() || chunk.offset() != zeros.end()) {
      writeZeros();
    }
    if (chunk.isLost()) {
      writeHead(BackupFormat.LOST, chunk.offset(), chunk.length());
    } else if (data == null) {
      zeros = Chunk.zeros(chunk.offset() - zeros.length(), zeros.length() + chunk.length());
    } else {
      writeRecord(BackupFormat.DATA, chunk.offset(), data);
    }
  }

  public void finish() throws IOException {
    writeZeros();
    writeHead(BackupFormat.END, 0, 0);
    out.flush();
  }

  private void writeZeros() throws IOException {
    if (zeros.length() > 0) {
      writeHead(BackupFormat.ZERO, zeros.offset(), zeros.length());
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
        ByteBuffer.allocate(BackupFormat.HEAD_BYTES).putInt(kind).putLong(offset).putLong(length));
    out.writeInt((int) sum.getValue());
  }

  private void write(ByteBuffer bytes) throws IOException {
    sum.update(bytes.array(), bytes.arrayOffset(), bytes.limit());
    out.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
  }
}
