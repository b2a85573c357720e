package io.sandrift.deploy.images;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A sink that verifies a copy: it compares each chunk with the contents of a disk or an image, and
 * fails at the first difference. It writes nothing. Where zeros are expected, it reads only the
 * ranges that the endpoint has allocated.
 */
final class VerifyingSink implements Sink {

  private final CopyEndpoint endpoint;

  /** Adjacent ranges of zeros are merged here, so that they need only one allocation query. */
  private Chunk zeros = Chunk.zeros(0, 0);

  VerifyingSink(CopyEndpoint endpoint) {
    this.endpoint = endpoint;
  }

  @Override
  public void put(Chunk chunk) throws IOException {
    if (chunk.isLost()) {
      return;
    }
    if (!chunk.isZero() || chunk.offset() != zeros.end()) {
      settle();
    }
    if (chunk.isZero()) {
      zeros = Chunk.zeros(chunk.offset() - zeros.length(), zeros.length() + chunk.length());
    } else {
      compare(Ranges.of(new Range(chunk.offset(), chunk.length(), false)), chunk.data());
    }
  }

  @Override
  public void settle() throws IOException {
    if (zeros.length() > 0) {
      compare(endpoint.rangesFrom(zeros.offset()).before(zeros.end()), null);
      zeros = Chunk.zeros(0, 0);
    }
  }

  /**
   * @param data of one chunk; null for zeros
   */
  private void compare(Ranges ranges, @Nullable ByteBuffer data) throws IOException {
    Source found = new EndpointSource(endpoint, ranges);
    for (Chunk part = found.next(); part != null; part = found.next()) {
      ByteBuffer read = part.data();
      int difference =
          read == null
              ? -1
              : Objects.requireNonNullElse(data, Chunk.zeroBytes(part.length())).mismatch(read);
      if (difference >= 0) {
        throw new CopyMismatchException(part.offset() + difference);
      }
    }
  }
}
