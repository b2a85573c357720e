package io.sandrift.acceptance.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.TestVolume;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * One set of writes to a volume in the archive of a {@link Release}. Each 4 KiB block names its
 * layer and its number. The archives depend on these names and strides, so never change one.
 */
enum Layer {
  FIRST(3),
  SECOND(7),
  THIRD(11),
  FULL(1),

  /** Small enough that the write log doesn't reach a checkpoint. */
  LAST(101);

  static final int VOLUME_BYTES = 2 << 20;

  private static final int BLOCK = 4096;

  private final int stride;

  Layer(int stride) {
    this.stride = stride;
  }

  /** Writes each block by itself, and flushes. */
  void writeTo(String url) throws IOException {
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice device = initiator.open(DeviceUrl.parse(url))) {
      for (int block : blocks()) {
        device.write((long) block * BLOCK, ByteBuffer.wrap(content(block)));
      }
      device.flush();
    }
  }

  /** Asserts that a volume has these layers, the last on top, and zeros elsewhere. */
  static void assertHolds(String url, Layer... layers) throws IOException {
    ByteBuffer expected = ByteBuffer.allocate(VOLUME_BYTES);
    for (Layer layer : layers) {
      for (int block : layer.blocks()) {
        expected.put(block * BLOCK, layer.content(block));
      }
    }
    assertThat(Arrays.mismatch(new TestVolume(url).read(0, VOLUME_BYTES), expected.array()))
        .as("the first wrong byte of %s", url)
        .isEqualTo(-1);
  }

  private int[] blocks() {
    return IntStream.range(0, VOLUME_BYTES / BLOCK).filter(block -> block % stride == 0).toArray();
  }

  private byte[] content(int block) {
    return Arrays.copyOf((name() + " " + block).getBytes(StandardCharsets.US_ASCII), BLOCK);
  }
}
