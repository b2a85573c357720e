package io.sandrift.deploy.images;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes chunks to a disk or an image file, with several requests in flight. */
public final class EndpointSink implements Sink {

  private final CopyEndpoint endpoint;
  private final TransferWindow writes = new TransferWindow(Copy.DEPTH, buffer -> {});
  private boolean mustClear;
  private boolean isCleared;

  private EndpointSink(CopyEndpoint endpoint, boolean mustClear) {
    this.endpoint = endpoint;
    this.mustClear = mustClear;
  }

  /**
   * Returns a sink that replaces everything from the first chunk's offset to the end. It changes
   * nothing before that chunk arrives.
   */
  public static Sink replacing(CopyEndpoint endpoint) {
    return new EndpointSink(endpoint, true);
  }

  /** Leaves what lies between the chunks as it is. */
  public static Sink updating(CopyEndpoint endpoint) {
    return new EndpointSink(endpoint, false);
  }

  @Override
  public void put(Chunk chunk) throws IOException {
    if (mustClear) {
      mustClear = false;
      isCleared = endpoint.clearFrom(chunk.offset());
    }
    ByteBuffer data = chunk.data();
    if (data != null) {
      writes.add(endpoint.write(chunk.offset(), data), data);
    } else if (!isCleared) {
      int step = endpoint.maxZeroBytes();
      for (long at = chunk.offset(); at < chunk.end(); at += step) {
        writes.add(endpoint.zero(at, (int) Math.min(step, chunk.end() - at)), Chunk.zeroBytes(0));
      }
    }
  }

  @Override
  public void settle() throws IOException {
    writes.drain();
    endpoint.flush();
  }
}
