package io.sandrift.server.scsi.spc;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.VolumeId;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class DiskIdentityTest {

  private static String naaOf(String uuid) {
    DiskIdentity disk = DiskIdentity.of(UUID.fromString(uuid), "iqn.2026-11.io.sandrift:test");
    return HexFormat.of().formatHex(disk.naaDesignator());
  }

  @Test
  void anOlderVolumeKeepsItsExactIdentifier() {
    assertThat(naaOf("f81d4fae-7dec-4ad0-a765-00a0c91e6bf6")).isEqualTo("3f784f0eb4f22126");
  }

  @Test
  void aNewVolumeHasNaa6WithALocallyAdministeredCompany() {
    assertThat(naaOf("f81d4fae-7dec-8ad0-a765-00a0c91e6bf6"))
        .isEqualTo("6025344f81d4fae7a76500a0c91e6bf6");
  }

  @Test
  void newNaa6IdsDiffer() {
    VolumeId one = VolumeId.randomOfSecondKind();
    VolumeId other = VolumeId.randomOfSecondKind();
    assertThat(naaOf(one.toString())).startsWith("6025344").isNotEqualTo(naaOf(other.toString()));
    assertThat(naaOf(VolumeId.random().toString())).startsWith("3");
  }
}
