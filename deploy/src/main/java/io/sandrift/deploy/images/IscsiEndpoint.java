package io.sandrift.deploy.images;

import io.sandrift.client.BlockDevice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An iSCSI device as the source or destination of a copy. */
public final class IscsiEndpoint implements CopyEndpoint {

  /**
   * Maximum bytes per unmap. A server zeroes unmapped space, so a large range would exceed the
   * request timeout.
   */
  private static final int UNMAP_BYTES = 128 << 20;

  private final BlockDevice device;
  private final boolean hasHoles;

  /**
   * @param isOurs whether it is one of Sandrift's own volumes, which read as zeros where they were
   *     unmapped; others needn't
   */
  public IscsiEndpoint(BlockDevice device, boolean isOurs) {
    this.device = device;
    this.hasHoles = isOurs && device.info().thin();
  }

  @Override
  public long sizeBytes() {
    return device.sizeBytes();
  }

  @Override
  public int blockBytes() {
    return device.blockBytes();
  }

  @Override
  public CompletableFuture<Void> read(long offset, ByteBuffer into) {
    return device.readAsync(offset, into);
  }

  @Override
  public CompletableFuture<Void> write(long offset, ByteBuffer from) {
    return device.writeAsync(offset, from);
  }

  @Override
  public Ranges rangesFrom(long offset) {
    if (!hasHoles) {
      return CopyEndpoint.super.rangesFrom(offset);
    }
    return new Ranges(
        offset,
        sizeBytes(),
        at -> {
          List<Range> runs =
              device.allocation(at).stream()
                  .map(run -> new Range(run.offset(), run.length(), !run.isMapped()))
                  .toList();
          return new Ranges.Page(runs, runs.get(runs.size() - 1).end());
        });
  }

  @Override
  public CompletableFuture<Void> zero(long offset, int length) {
    return hasHoles ? device.unmapAsync(offset, length) : CopyEndpoint.super.zero(offset, length);
  }

  @Override
  public int maxZeroBytes() {
    return hasHoles ? UNMAP_BYTES : Chunk.MAX_DATA_BYTES;
  }

  @Override
  public boolean clearFrom(long offset) throws IOException {
    if (!hasHoles) {
      return false;
    }
    Ranges ranges = rangesFrom(offset);
    for (Range range = ranges.next(UNMAP_BYTES); range != null; range = ranges.next(UNMAP_BYTES)) {
      if (!range.isZero()) {
        device.unmap(range.offset(), range.length());
      }
    }
    return true;
  }

  @Override
  public void flush() throws IOException {
    device.flush();
  }

  @Override
  public void close() {
    device.close();
  }
}
