package io.sandrift.deploy.images;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Writes a raw image to a pipe. A pipe has no holes, so zeros are written too. */
public final class StreamSink implements Sink {

  private final OutputStream out;

  public StreamSink(OutputStream out) {
    this.out = out;
  }

  @Override
  public void put(Chunk chunk) throws IOException {
    for (long left = chunk.length(); left > 0; left -= Chunk.MAX_DATA_BYTES) {
      ByteBuffer bytes = Objects.requireNonNullElse(chunk.data(), Chunk.zeroBytes(left));
      out.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
    }
  }

  @Override
  public void settle() throws IOException {
    out.flush();
  }
}
