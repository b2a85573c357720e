package io.sandrift.server.store.compression;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class SlotAgesTest {
  private static final long SLOT = 1_000_003;

  private final SlotAges ages = new SlotAges();

  @Test
  void nothingIsColdInTheFirstPeriod() {
    assertThat(ages.isCold(SLOT)).isFalse();
    ages.beginPeriod();
    assertThat(ages.isCold(SLOT)).isTrue();
  }

  @Test
  void aWrittenSlotIsColdOnlyAfterAWholePeriodWithoutAWrite() {
    ages.wrote(SLOT);
    ages.beginPeriod();
    assertThat(ages.isCold(SLOT)).isFalse();
    assertThat(ages.isCold(SLOT + 1)).isTrue();
    ages.beginPeriod();
    assertThat(ages.isCold(SLOT)).isTrue();
  }

  @Test
  void incompressibleDataAreTriedAgainOnlyAfterAWrite() {
    ages.beginPeriod();
    ages.noteIncompressible(SLOT);
    ages.beginPeriod();
    assertThat(ages.isWorthTrying(SLOT)).isFalse();

    ages.wrote(SLOT);
    ages.beginPeriod();
    ages.beginPeriod();
    assertThat(ages.isWorthTrying(SLOT)).isTrue();
  }
}
