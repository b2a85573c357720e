package io.sandrift.server.hosting;

import io.sandrift.server.block.MemoryReplica;
import io.sandrift.server.block.Stage;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.stripe.StripeLayout;
import java.time.Instant;
import java.util.Arrays;

/** A volume of 16 MiB in memory, for tests of the jobs that use {@link VolumeIo}. */
final class MemoryVolume {
  static final int UNIT = 1 << 20;
  static final long SIZE = 16L * UNIT;

  final MemoryReplica replica = new MemoryReplica(UNIT);
  private final Volume volume =
      new Volume(VolumeId.random(), VolumeSpec.of(new VolumeName("v"), SIZE), Instant.EPOCH, 0);

  VolumeIo login() {
    return login(replica, () -> {});
  }

  /**
   * @param stage gets the requests, and passes them on to {@link #replica}
   */
  VolumeIo login(Stage stage, Runnable release) {
    StripedDevice device = new StripedDevice(new StripeLayout(UNIT, 1), SIZE, stage);
    return new VolumeIo(
        new InternalDisks.Disk(device, release), volume, IllegalStateException::new);
  }

  byte[] read(long offset, int length) {
    byte[] content = new byte[length];
    login().read(offset, content, length);
    return content;
  }

  static byte[] filled(int length, int value) {
    byte[] content = new byte[length];
    Arrays.fill(content, (byte) value);
    return content;
  }
}
