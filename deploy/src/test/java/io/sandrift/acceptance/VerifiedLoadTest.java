package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceInfo;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that {@link VerifiedLoad}, which other tests rely on, detects failures. */
@Timeout(60)
class VerifiedLoadTest {

  private static final Duration SHORT = Duration.ofMillis(100);

  @Test
  void aRequestThatIsNeverAnsweredIsNoticed() throws InterruptedException {
    CountDownLatch asked = new CountDownLatch(1);
    VerifiedLoad load =
        load(
            new Device(
                buffer -> {
                  asked.countDown();
                  return new CompletableFuture<>();
                }));
    asked.await();
    assertThatThrownBy(load::close).hasMessageContaining("no answer after");
  }

  @Test
  void aBlockThatWasNotWrittenIsNoticed() {
    VerifiedLoad load =
        load(
            new Device(
                buffer -> {
                  buffer.duplicate().put(0, (byte) 1);
                  return CompletableFuture.completedFuture(null);
                }));
    await().until(() -> load.failure() != null);
    assertThatThrownBy(load::close).hasRootCauseMessage(load.failure().getMessage());
  }

  private static VerifiedLoad load(BlockDevice device) {
    return VerifiedLoad.start(device, 0, 1, SHORT);
  }

  /** A device that discards writes, and answers reads as the test specifies. */
  private record Device(Function<ByteBuffer, CompletableFuture<Void>> reading)
      implements BlockDevice {

    @Override
    public long sizeBytes() {
      return Long.MAX_VALUE;
    }

    @Override
    public int blockBytes() {
      return 512;
    }

    @Override
    public DeviceInfo info() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> readAsync(long offset, ByteBuffer destination) {
      return reading.apply(destination);
    }

    @Override
    public CompletableFuture<Void> writeAsync(long offset, ByteBuffer source) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> writeDurablyAsync(long offset, ByteBuffer source) {
      return writeAsync(offset, source);
    }

    @Override
    public CompletableFuture<Void> flushAsync() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> unmapAsync(long offset, long length) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {}
  }
}
