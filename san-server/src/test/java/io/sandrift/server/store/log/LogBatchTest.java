package io.sandrift.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class LogBatchTest {

  private static final int SECTOR = 512;
  private static final LogRecord RECORD =
      new LogRecord(VolumeId.random(), View.PLAIN, 0, 0, SECTOR, LogRecord.Grains.NONE);

  @Test
  void dataThatContainTheirOwnCrcChangeTheChecksum() {
    assertThat(checksumWith(1, false)).isNotEqualTo(checksumWith(2, false));
  }

  @Test
  void aLogOfTheFormerFormatHasOnlyTheCrc32c() {
    assertThat(checksumWith(1, true)).isEqualTo(checksumWith(2, true));
  }

  private static int checksumWith(int version, boolean isOfOldFormat) {
    ByteBuffer data = ByteBuffer.allocate(SECTOR).order(ByteOrder.LITTLE_ENDIAN).putInt(0, version);
    CRC32C crc = new CRC32C();
    crc.update(data.array(), 0, SECTOR - Integer.BYTES);
    LogBatch batch = new LogBatch();
    batch.addWrite(1, RECORD, data.putInt(SECTOR - Integer.BYTES, (int) crc.getValue()));
    LogHeader header = new LogHeader(1, 1 << 20, 0, LogHeader.State.LIVE, 0, isOfOldFormat);
    return batch.seal(header, 0, new int[256]).getInt(0);
  }
}
