package io.sandrift.server.scsi.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.scsi.task.Execution;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.partition.PartitionState;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A durable command ends with GOOD only if the store that took its bytes has synced them. */
@Tag("S12")
class PowerCutDuringCommandTest {

  /** Each changes the first block. */
  enum Change {
    WRITE("2a 00 00000000 00 0001", 512),
    WRITE_ACROSS_UNITS("2a 00 00000000 00 0100", 256 * 512),
    WRITE_AND_VERIFY("2e 00 00000000 00 0001", 512),
    WRITE_SAME("41 00 00000000 00 0001", 512),
    WRITE_SAME_WITHOUT_DATA("93 09 0000000000000000 00000001", 0),
    OR_WRITE("8b 00 0000000000000000 00000001", 512),
    UNMAP("42 00 00000000 00 0018", 24),
    COMPARE_AND_WRITE("89 00 0000000000000000 00000001", 1024);

    final String cdb;
    final int bytes;

    Change(String cdb, int bytes) {
      this.cdb = cdb;
      this.bytes = bytes;
    }

    byte[] data() {
      return switch (this) {
        case UNMAP ->
            HexFormat.of().parseHex("0016001000000000" + "0000000000000000" + "0000000100000000");
        case WRITE_SAME -> HexFormat.of().parseHex("5a".repeat(bytes));
        default -> new byte[bytes];
      };
    }
  }

  private final TestDisk disk = new TestDisk();

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "COMPARE_AND_WRITE")
  void theHostRepeatsACommandWhoseFlushFollowsAPowerCut(Change change) {
    disk.map.changeBeforeFlushes(0, PartitionState::afterGap);

    assertThat(writeThrough(change)).isEqualTo("BUSY");
  }

  @Test
  void aCompareAndWriteIsAbortedInstead() {
    disk.map.changeBeforeFlushes(0, PartitionState::afterGap);

    assertThat(writeThrough(Change.COMPARE_AND_WRITE)).startsWith("ABORTED_COMMAND");
  }

  @Test
  void forcedUnitAccessIsCheckedWithACacheToo() {
    disk.map.changeBeforeFlushes(0, PartitionState::afterGap);

    assertThat(disk.initiator.send("2a 08 00000000 00 0001", new byte[512]).summary())
        .isEqualTo("BUSY");
  }

  @ParameterizedTest
  @EnumSource
  void anEarlierPowerCutAndAFailoverFailNothing(Change change) {
    writeThrough(change);
    disk.map.change(0, PartitionState::afterGap);
    disk.map.changeBeforeFlushes(0, PartitionState::next);

    assertThat(writeThrough(change)).isEqualTo("GOOD");
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE", "COMPARE_AND_WRITE"})
  void aPowerCutOfAnotherPartitionFailsNothing(Change change) {
    disk.map.changeBeforeFlushes(1, PartitionState::afterGap);

    assertThat(writeThrough(change)).isEqualTo("GOOD");
  }

  /** A power cut between the two marks wouldn't have counted as a loss. */
  @ParameterizedTest
  @EnumSource
  void aCommandThatEndsUnderAnotherCacheMarkIsFlushed(Change change) {
    AtomicLong mark = new AtomicLong(1);
    disk.server.cacheUnder(mark::get);
    Execution started = new Initiator(disk.server, "other").start(0, change.cdb, change.bytes);
    mark.set(2);

    assertThat(Initiator.perform(started, change.data()).join().summary()).isEqualTo("GOOD");
    assertThat(disk.replica.flushes()).isOne();
  }

  private String writeThrough(Change change) {
    disk.server.cacheBy(CacheMode.WRITE_THROUGH);
    disk.initiator.send("00");
    return disk.initiator.send(change.cdb, change.data()).summary();
  }
}
