package io.sandrift.deploy.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S2")
class VerifyingHostTest {

  private final VerifyingHost.Tally tally = new VerifyingHost.Tally();

  @Test
  void everyBlockIsVerifiedAtTheEnd() throws IOException {
    writeAndVerify(new Memory());

    assertThat(tally.verified.sum()).isEqualTo(VerifyingHost.BLOCKS);
    assertThat(tally.wrong.sum()).isZero();
  }

  @Test
  void aLostWriteCountsAsAWrongBlock() throws IOException {
    writeAndVerify(
        new Memory() {
          @Override
          public CompletableFuture<Void> writeAsync(long offset, ByteBuffer source) {
            return offset == 0 ? flushAsync() : super.writeAsync(offset, source);
          }
        });

    assertThat(tally.wrong.sum()).isOne();
  }

  @Test
  void aFailedRequestEndsTheWork() {
    Memory failing =
        new Memory() {
          @Override
          public CompletableFuture<Void> readAsync(long offset, ByteBuffer destination) {
            return CompletableFuture.failedFuture(new IOException("medium error"));
          }
        };

    assertThatThrownBy(() -> writeAndVerify(failing)).hasMessageContaining("medium error");
  }

  private void writeAndVerify(BlockDevice device) throws IOException {
    VerifyingHost host = new VerifyingHost(device, 0, tally);
    host.finish();
    host.work();
  }

  private static class Memory implements BlockDevice {
    private final byte[] bytes = new byte[VerifyingHost.BLOCKS * VerifyingHost.SPACING_BYTES];

    @Override
    public long sizeBytes() {
      return bytes.length;
    }

    @Override
    public int blockBytes() {
      return 512;
    }

    @Override
    public DeviceInfo info() {
      return new DeviceInfo("here", "", "", "", "", "", bytes.length, 512, false, 0, null);
    }

    @Override
    public CompletableFuture<Void> readAsync(long offset, ByteBuffer destination) {
      destination.put(0, bytes, (int) offset, destination.remaining());
      return flushAsync();
    }

    @Override
    public CompletableFuture<Void> writeAsync(long offset, ByteBuffer source) {
      source.get(0, bytes, (int) offset, source.remaining());
      return flushAsync();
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
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
