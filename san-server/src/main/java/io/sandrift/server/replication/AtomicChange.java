package io.sandrift.server.replication;

import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.replication.protocol.Content;
import io.sandrift.server.replication.protocol.PrimaryRole;
import io.sandrift.volume.lineage.View;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Computes the data that a COMPARE AND WRITE or an OR write stores, from the request and the
 * existing data.
 */
record AtomicChange(BlockRequest request, int minInSync) implements PrimaryRole.Change {

  @Override
  public View view() {
    return request.view();
  }

  @Override
  public @Nullable Content of(Content there) {
    byte[] bytes = ((Payload) there).toArray();
    return request.operation() == BlockRequest.Operation.OR ? or(bytes) : compare(bytes);
  }

  @Override
  public @Nullable Content expected() {
    return request.operation() == BlockRequest.Operation.OR
        ? null
        : new Payload(view(), request.buffer(), request.index(), request.length());
  }

  private @Nullable Payload compare(byte[] there) {
    int length = request.length();
    int mismatch =
        ByteBuffer.wrap(there).mismatch(request.buffer().nioBuffer(request.index(), length));
    if (mismatch >= 0) {
      request.setMismatchOffset(mismatch);
      return null;
    }
    return new Payload(view(), request.buffer(), request.index() + length, length);
  }

  private Payload or(byte[] there) {
    for (int i = 0; i < there.length; i++) {
      there[i] |= request.buffer().getByte(request.index() + i);
    }
    return Payload.of(view(), Unpooled.wrappedBuffer(there));
  }
}
