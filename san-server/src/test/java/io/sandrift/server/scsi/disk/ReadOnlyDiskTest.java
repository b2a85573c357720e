package io.sandrift.server.scsi.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class ReadOnlyDiskTest {

  private final Initiator initiator = TestDisk.readOnly().initiator;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0a 00 0000 01",
        "2a 00 00000000 00 0001",
        "2e 00 00000000 00 0001",
        "41 00 00000000 00 0001",
        "42 00 00000000 00 0018",
        "aa 00 00000000 00000001",
        "ae 00 00000000 00000001",
        "89 00 0000000000000000 00000001",
        "8a 00 0000000000000000 00000001",
        "8b 00 0000000000000000 00000001",
        "8e 00 0000000000000000 00000001",
        "93 00 0000000000000000 00000001",
        "93 09 0000000000000000 00000001"
      })
  void everyChangeIsRefused(String cdb) {
    assertThat(initiator.send(cdb, new byte[TestDisk.BLOCK]).summary())
        .isEqualTo("DATA_PROTECT WRITE_PROTECTED");
  }

  @ParameterizedTest
  @ValueSource(strings = {"28 08 00000000 00 0001", "2f 00 00000000 00 0001", "35"})
  void aReadOnlyDiskCanBeReadVerifiedAndFlushed(String cdb) {
    assertThat(initiator.send(cdb).summary()).isEqualTo("GOOD");
  }

  @Test
  void modeSenseReportsWriteProtectionWithoutSwp() {
    byte[] control = initiator.send("1a 08 0a 00 ff 00").data();

    assertThat(control[2] & 0x80).as("WP").isNotZero();
    assertThat(control[4 + 4] & 0x08).as("SWP").isZero();
  }
}
