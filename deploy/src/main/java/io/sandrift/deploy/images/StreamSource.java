package io.sandrift.deploy.images;

import io.sandrift.deploy.images.format.VirtualDisk;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads a raw image from a stream whose length is not known in advance, such as a pipe. */
public final class StreamSource implements Source {

  private final BufferedInputStream in;
  private final CopyEndpoint destination;
  private final boolean dropsVhdFooter;
  private long done;

  /**
   * @param destination the disk that the image must fit on
   * @param dropsVhdFooter whether it may turn out to be a fixed VHD
   */
  public StreamSource(BufferedInputStream in, CopyEndpoint destination, boolean dropsVhdFooter) {
    this.in = in;
    this.destination = destination;
    this.dropsVhdFooter = dropsVhdFooter;
  }

  @Override
  public @Nullable Chunk next() throws IOException {
    ByteBuffer part = ByteBuffer.wrap(in.readNBytes(Chunk.MAX_DATA_BYTES));
    int footer = part.limit() - VirtualDisk.VHD_FOOTER_BYTES;
    if (dropsVhdFooter
        && footer >= 0
        && VirtualDisk.isFixedVhdFooter(
            part.slice(footer, VirtualDisk.VHD_FOOTER_BYTES), done + footer)
        && isAtEnd()) {
      part.limit(footer);
    }
    Chunk chunk = Chunk.of(done, part);
    done = chunk.end();
    if (done == 0) {
      throw new IOException("the input is empty");
    }
    if (done > destination.sizeBytes()) {
      throw new IOException(
          "the image is longer than the volume, which has "
              + destination.sizeBytes()
              + " bytes; make that larger with 'sandrift volume resize', then repeat");
    }
    if (done % destination.blockBytes() != 0) {
      throw new IOException(
          "the input ended after "
              + done
              + " bytes, which are no whole blocks of "
              + destination.blockBytes()
              + "; was it cut off?");
    }
    return chunk.length() == 0 ? null : chunk;
  }

  private boolean isAtEnd() throws IOException {
    in.mark(1);
    boolean isAtEnd = in.read() < 0;
    in.reset();
    return isAtEnd;
  }

  public long bytesRead() {
    return done;
  }
}
