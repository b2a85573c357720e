package io.sandrift.server.scsi.disk;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.ChangingMap;
import io.sandrift.server.block.MemoryReplica;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.scsi.copy.DiskDirectory;
import io.sandrift.server.scsi.spc.DiskIdentity;
import io.sandrift.server.scsi.unit.LoneUnit;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.Optional;
import java.util.Set;

/** A disk in memory: 512-byte blocks, units of 64 KiB, 4 MiB in all. */
final class TestDisk {

  static final int BLOCK = 512;
  static final int UNIT = 65_536;
  static final long BYTES = 4L << 20;
  static final long BLOCKS = BYTES / BLOCK;

  final MemoryReplica replica = new MemoryReplica(UNIT);
  Runnable duringEachRead = () -> {};
  int zeroedUnits;
  final ChangingMap map = new ChangingMap(4, this::submit);
  final StripedDevice device = new StripedDevice(new StripeLayout(UNIT, 4), BYTES, map);
  final LoneUnit unit;
  final DiskDeviceServer server;
  final Initiator initiator;

  TestDisk() {
    this(new LoneUnit(), (type, designator) -> Optional.empty());
  }

  TestDisk(LoneUnit unit, DiskDirectory directory) {
    this(unit, directory, false);
  }

  static TestDisk readOnly() {
    return new TestDisk(new LoneUnit(), (type, designator) -> Optional.empty(), true);
  }

  private TestDisk(LoneUnit unit, DiskDirectory directory, boolean isReadOnly) {
    this.unit = unit;
    this.server =
        new DiskDeviceServer(
            DiskIdentity.of(VolumeId.randomOfSecondKind().value(), "iqn.2026-11.io.sandrift:test"),
            isReadOnly ? device.readOnly() : device,
            BLOCK,
            unit.shared(),
            Runnable::run);
    this.initiator =
        new Initiator(
            server.by(isReadOnly ? device.readOnly() : device, directory, Set.of(), () -> {}),
            "one");
  }

  private void submit(BlockRequest request) {
    if (request.operation() == BlockRequest.Operation.READ) {
      duringEachRead.run();
    }
    if (request.operation() == BlockRequest.Operation.ZERO) {
      zeroedUnits++;
    }
    replica.submit(request);
  }
}
