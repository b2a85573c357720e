package io.sandrift.server.scsi.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.scsi.copy.DiskDirectory;
import io.sandrift.server.scsi.task.Execution;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.volume.catalog.CacheMode;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S11")
class WriteThroughTest {
  private static final String ESXI = "iqn.1998-01.com.vmware:esx1-4a5b6c7d";
  private static final String LINUX = "iqn.1993-08.org.debian:01:1234";
  private static final String WRITE = "2a 00 00000000 00 0001";
  private static final String FLUSH = "35 00";

  private final TestDisk disk = new TestDisk();

  @ParameterizedTest
  @CsvSource({
    "AUTO, " + LINUX + ", false",
    "AUTO, " + ESXI + ", true",
    "WRITE_THROUGH, " + LINUX + ", true",
    "WRITE_BACK, " + ESXI + ", false"
  })
  void theModeAndTheHostDecideAndTheModePageSaysSo(CacheMode mode, String name, boolean isDurable) {
    disk.server.cacheBy(mode);
    Initiator host = login(name);

    assertThat(isFlushed(host, WRITE, 512)).isEqualTo(isDurable);
    assertThat(hasWce(host, "08")).isEqualTo(!isDurable);
  }

  @ParameterizedTest
  @CsvSource({
    "0a 00 0000 01, 512",
    "2e 00 00000000 00 0001, 512",
    "41 00 00000000 00 0001, 512",
    "89 00 0000000000000000 00000001, 1024",
    "8b 00 0000000000000000 00000001, 512",
    "93 09 0000000000000000 00000001, 0"
  })
  void everyKindOfWriteIsDurable(String cdb, int bytes) {
    assertThat(isFlushed(login(ESXI), cdb, bytes)).isTrue();
  }

  @Test
  void aResetLeavesTheCacheOff() {
    disk.server.cacheBy(CacheMode.WRITE_THROUGH);
    Initiator host = login(LINUX);

    assertThat(disk.server.reset(host.nexus()).join()).isTrue();
    host.send("00");

    assertThat(isFlushed(host, WRITE, 512)).isTrue();
    assertThat(hasWce(host, "88")).as("by default").isFalse();
  }

  @Test
  void modeSelectCannotTurnTheCacheOn() {
    Initiator host = login(ESXI);

    assertThat(hasWce(host, "48")).as("changeable").isFalse();
    assertThat(selectCache(host, 0x04)).contains("INVALID_FIELD_IN_PARAMETER_LIST");
  }

  @Test
  void aHostThatWritesItsPageBackLeavesOthersTheirCache() {
    assertThat(selectCache(login(ESXI), 0)).isEqualTo("GOOD");

    assertThat(isFlushed(login(LINUX), WRITE, 512)).isFalse();
  }

  @Test
  void aChangeReachesHostsThatAreLoggedIn() {
    Initiator host = login(LINUX);

    disk.server.cacheBy(CacheMode.WRITE_THROUGH);

    assertThat(host.send("00").summary()).contains("MODE_PARAMETERS_CHANGED");
    assertThat(isFlushed(host, WRITE, 512)).isTrue();
  }

  @Test
  void aChangeFlushesWhatAHostWillNoLongerFlush() {
    disk.server.cacheBy(CacheMode.WRITE_BACK);
    assertThat(isFlushed(login(ESXI), WRITE, 512)).isFalse();
    int before = disk.replica.flushes();

    disk.server.cacheBy(CacheMode.AUTO);

    assertThat(disk.replica.flushes()).isGreaterThan(before);
  }

  @ParameterizedTest
  @CsvSource({
    WRITE + ", 512",
    "41 00 00000000 00 0001, 512",
    "89 00 0000000000000000 00000001, 1024",
    "8b 00 0000000000000000 00000001, 512"
  })
  void aWriteThatOutlastsTheCacheIsDurable(String cdb, int bytes) {
    Initiator host = login(LINUX);
    Execution started = host.start(0, cdb, bytes);
    disk.server.cacheBy(CacheMode.WRITE_THROUGH);
    int before = disk.replica.flushes();

    assertThat(Initiator.perform(started, new byte[bytes]).join().summary()).isEqualTo("GOOD");

    assertThat(disk.replica.flushes()).isGreaterThan(before);
  }

  @Test
  void aCacheThatAHostHasTurnedOffIsFlushedAndStaysOff() {
    Initiator host = login(LINUX);
    int before = disk.replica.flushes();
    assertThat(selectCache(host, 0)).isEqualTo("GOOD");
    assertThat(disk.replica.flushes()).isGreaterThan(before);

    disk.server.reset(host.nexus()).join();
    host.send("00");

    assertThat(isFlushed(host, WRITE, 512)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"35 00, 0", "2a 08 00000000 00 0001, 512"})
  void aHostIsNamedUntilItFlushes(String cdb, int bytes) {
    Initiator host = namedForNotFlushing();

    host.send(cdb, new byte[bytes]);

    assertThat(disk.server.hostsWithoutFlush(Duration.ZERO)).isEmpty();
  }

  @Test
  void aHostIsNamedUntilTheVolumeIsWriteThrough() {
    namedForNotFlushing();

    disk.server.cacheBy(CacheMode.WRITE_THROUGH);

    assertThat(disk.server.hostsWithoutFlush(Duration.ZERO)).isEmpty();
  }

  @Test
  void aHostThatWasToldOfNoCacheStaysWriteThrough() {
    Initiator host = switchedToWriteBackUnder();

    assertThat(isFlushed(host, WRITE, 512)).isTrue();
  }

  @Test
  void itStaysWriteThroughInItsNextSession() {
    switchedToWriteBackUnder().nexus().close();

    assertThat(isFlushed(login(LINUX), WRITE, 512)).isTrue();
  }

  @Test
  void readingTheModePageOrWritingWithFuaDoesNotShowThatAHostFlushes() {
    Initiator host = switchedToWriteBackUnder();

    assertThat(hasWce(host, "08")).isTrue();
    host.send("2a 08 00000000 00 0001", new byte[512]);

    assertThat(isFlushed(host, WRITE, 512)).isTrue();
  }

  @Test
  void aFlushGivesTheCacheToItsOwnSessionOnly() {
    Initiator host = switchedToWriteBackUnder();
    Initiator other = login(LINUX + "5");

    host.send(FLUSH);

    assertThat(isFlushed(host, WRITE, 512)).isFalse();
    assertThat(isFlushed(other, WRITE, 512)).isTrue();
  }

  @Test
  void aFlushFromBeforeTheCacheWasOffDoesNotCount() {
    Initiator host = login(LINUX);
    host.send(FLUSH);

    switchTo(CacheMode.WRITE_THROUGH);
    switchTo(CacheMode.WRITE_BACK);
    host.send("00");

    assertThat(isFlushed(host, WRITE, 512)).isTrue();
  }

  @Test
  void aHostThatTurnedTheCacheOffStaysWriteThroughWhenAnotherTurnsItOn() {
    Initiator host = login(LINUX);
    host.send(FLUSH);
    assertThat(selectCache(host, 0)).isEqualTo("GOOD");

    assertThat(selectCache(login(LINUX + "5"), 0x04)).isEqualTo("GOOD");

    assertThat(host.send("00").summary()).contains("MODE_PARAMETERS_CHANGED");
    assertThat(isFlushed(host, WRITE, 512)).isTrue();
  }

  @Test
  void aHostThatStaysWriteThroughIsNotNamedForNotFlushing() {
    Initiator host = switchedToWriteBackUnder();

    for (int i = 0; i < 10; i++) {
      host.send(WRITE, new byte[512]);
    }

    assertThat(disk.server.hostsWithoutFlush(Duration.ZERO)).isEmpty();
  }

  private Initiator switchedToWriteBackUnder() {
    disk.server.cacheBy(CacheMode.WRITE_THROUGH);
    Initiator host = login(LINUX);
    assertThat(hasWce(host, "08")).isFalse();
    switchTo(CacheMode.WRITE_BACK);
    assertThat(host.send("00").summary()).contains("MODE_PARAMETERS_CHANGED");
    return host;
  }

  private void switchTo(CacheMode mode) {
    disk.server.noteOtherCacheMode();
    disk.server.cacheBy(mode);
  }

  private Initiator namedForNotFlushing() {
    Initiator host = login(LINUX);
    for (int i = 0; i < 10; i++) {
      host.send(WRITE, new byte[512]);
    }
    assertThat(disk.server.hostsWithoutFlush(Duration.ZERO)).containsExactly(LINUX);
    assertThat(disk.server.hostsWithoutFlush(Duration.ofHours(1))).isEmpty();
    return host;
  }

  private Initiator login(String name) {
    return new Initiator(
        disk.server.by(disk.device, DiskDirectory.EMPTY, Set.of(), () -> {}),
        new NexusId(name + ",i,0x400000000001", 1));
  }

  private boolean isFlushed(Initiator host, String cdb, int bytes) {
    int before = disk.replica.flushes();
    assertThat(host.send(cdb, new byte[bytes]).summary()).isEqualTo("GOOD");
    return disk.replica.flushes() > before;
  }

  private static boolean hasWce(Initiator host, String controlAndPage) {
    return (host.send("1a 08 " + controlAndPage + " 00 ff 00").data()[6] & 0x04) != 0;
  }

  private static String selectCache(Initiator host, int flags) {
    byte[] page = new byte[24];
    page[4] = 0x08;
    page[5] = 18;
    page[6] = (byte) flags;
    return host.send("15 10 00 00 18 00", page).summary();
  }
}
