package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Writes and checks runs of a single byte value, for tests that only need some data in a volume.
 * Each call opens its own session with Sandrift's client.
 */
public record TestVolume(String url) {
  public static final int KIB = 1 << 10;
  public static final int MIB = 1 << 20;

  private interface Work {
    void on(BlockDevice device) throws IOException;
  }

  /** Writes durably. */
  public void write(int value, long offset, int length) throws IOException {
    inSession(
        device -> {
          device.write(offset, ByteBuffer.wrap(runOf(value, length)));
          device.flush();
        });
  }

  public void discard(long offset, int length) throws IOException {
    inSession(
        device -> {
          device.unmap(offset, length);
          device.flush();
        });
  }

  public byte[] read(long offset, int length) throws IOException {
    byte[] bytes = new byte[length];
    inSession(device -> device.read(offset, ByteBuffer.wrap(bytes)));
    return bytes;
  }

  public boolean holds(int value, long offset, int length) throws IOException {
    return Arrays.equals(read(offset, length), runOf(value, length));
  }

  public void assertHolds(int value, long offset, int length) throws IOException {
    assertThat(Arrays.mismatch(read(offset, length), runOf(value, length)))
        .as("the first byte after %d of %s that isn't %d", offset, url, value)
        .isEqualTo(-1);
  }

  private void inSession(Work work) throws IOException {
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice device = initiator.open(DeviceUrl.parse(url))) {
      work.on(device);
    }
  }

  private static byte[] runOf(int value, int length) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }
}
