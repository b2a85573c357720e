package io.sandrift.server.scsi.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.scsi.copy.DiskDirectory;
import java.nio.ByteBuffer;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host that may only read a disk can't stop those that write to it. */
@Tag("S11")
class ReadOnlyNexusTest {
  private static final String PROTECTED = "DATA_PROTECT WRITE_PROTECTED";
  private static final String REGISTER = "5f 00 00 00 00 00 00 00 18 00";
  private static final String WRITE_EXCLUSIVE = "5f 01 01 00 00 00 00 00 18 00";
  private static final String RESERVE = "16";

  private final TestDisk disk = new TestDisk();
  private final Initiator reader =
      new Initiator(
          disk.server.by(disk.device.readOnly(), DiskDirectory.EMPTY, Set.of(), () -> {}),
          "reader");

  @Test
  void itTakesNoPersistentReservation() {
    assertThat(reader.send(REGISTER, keys(0, 7)).summary()).isEqualTo(PROTECTED);
    assertThat(reader.send(WRITE_EXCLUSIVE, keys(7, 0)).summary()).isEqualTo(PROTECTED);
    assertThat(write(disk.initiator)).isEqualTo("GOOD");
  }

  @Test
  void itTakesNoSimpleReservation() {
    assertThat(reader.send(RESERVE).summary()).isEqualTo(PROTECTED);
    assertThat(write(disk.initiator)).isEqualTo("GOOD");
  }

  @Test
  void itSetsNoWriteProtection() {
    byte[] control = reader.send("1a 08 0a 00 ff 00").data();
    control[0] = 0;
    control[8] |= 0x08;

    assertThat(reader.send("15 10 00 00 10 00", control).summary()).isEqualTo(PROTECTED);
    assertThat(write(disk.initiator)).isEqualTo("GOOD");
  }

  @Test
  void itsResetLeavesAWritersTasksAndReservation() {
    disk.initiator.send(RESERVE);

    assertThat(disk.server.reset(reader.nexus()).join()).isTrue();

    assertThat(disk.initiator.aborts()).isZero();
    assertThat(write(new Initiator(disk.server, "other"))).isEqualTo("RESERVATION_CONFLICT");
  }

  @Test
  void aReservationThatItHoldsAlreadyIsRemoved() {
    Initiator holder = new Initiator(disk.server, "holder");
    holder.send(REGISTER, keys(0, 7));
    holder.send(WRITE_EXCLUSIVE, keys(7, 0));
    disk.initiator.send(REGISTER, keys(0, 8));
    assertThat(write(disk.initiator)).isEqualTo("RESERVATION_CONFLICT");

    disk.server.unregister(Initiator.portName("holder")::equals).join();

    assertThat(write(disk.initiator)).isEqualTo("GOOD");
    assertThat(disk.initiator.send(WRITE_EXCLUSIVE, keys(8, 0)).summary()).isEqualTo("GOOD");
  }

  @Test
  void aDiskThatNobodyWritesCanBeReserved() {
    assertThat(TestDisk.readOnly().initiator.send(RESERVE).summary()).isEqualTo("GOOD");
  }

  private static byte[] keys(long own, long next) {
    return ByteBuffer.allocate(24).putLong(own).putLong(next).array();
  }

  private static String write(Initiator host) {
    return host.send("2a 00 00000000 00 0001", new byte[512]).summary();
  }
}
