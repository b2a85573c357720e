package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.drive.Drives;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.volume.api.disks.Drive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A drained data directory, and two disks on the drives sd1 and sd2. */
class DriveWatcherTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final ServerId SELF = new ServerId("a");

  @TempDir Path top;
  private final List<Disk> opened = new ArrayList<>();
  private DiskRegistry registry;
  private Disks disks;
  private DriveWatcher watcher;

  @BeforeEach
  void open() throws Exception {
    registry = new DiskRegistry(ENSEMBLE.client(), SELF, () -> {});
    registry.change(
        list ->
            list.with(0, DiskList.Use.DRAINING)
                .with(new UUID(0, 1), "d1", top)
                .with(new UUID(0, 2), "d2", top));
    for (int number = 0; number < 3; number++) {
      Files.writeString(
          Files.createDirectory(top.resolve("sd" + number)).resolve("serial"), "S" + number);
      Path path = top.resolve("d" + number);
      opened.add(Disk.open(number, path, new StoreOptions(0, 0, 2)));
      opened.get(number).measure();
    }
    disks = new Disks(SELF, opened.get(0), registry, (spec, map, all) -> all, any -> 0);
    opened.subList(1, 3).forEach(disks::add);
    watcher = newWatcher();
  }

  private DriveWatcher newWatcher() {
    return new DriveWatcher(
        new Drives(top, top), disks, registry, disk -> List.of(top.resolve("sd" + disk)));
  }

  @AfterEach
  void close() {
    registry.close();
    disks.first().stop();
    for (Disk disk : opened) {
      disk.stop();
      disk.ledger().close();
      disk.store().close();
    }
  }

  @Test
  void aFailingDiskIsDrained() throws IOException {
    reportFailing("sd1");

    assertThat(disks.takingCopies()).extracting(Disk::number).containsExactly(2);
  }

  @Test
  void disksWhoseCopiesHaveNoPlaceStayInUse() throws IOException {
    reportFailing("sd1", "sd2");

    assertThat(disks.takingCopies()).hasSize(2);
  }

  @Test
  void encryptedCopiesAreNotDrainedToAPlainDisk() throws IOException {
    Files.writeString(Files.createDirectory(top.resolve("sd1/dm")).resolve("uuid"), "CRYPT-LUKS2");
    Files.createDirectories(top.resolve("sd1/slaves/sd9"));
    reportFailing("sd9");

    assertThat(watcher.warningOf(1)).isPresent();
    assertThat(disks.takingCopies()).hasSize(2);
  }

  @Test
  void anUndrainHolds() throws IOException {
    reportFailing("sd1");
    registry.change(list -> list.with(1, DiskList.Use.ACTIVE));
    watcher.poll(true);

    assertThat(disks.takingCopies()).hasSize(2);
  }

  @Test
  void theSerialNumberIsKnownAfterARestartWithoutTheDrive() {
    watcher.poll(true);

    try (DiskRegistry reopened = new DiskRegistry(ENSEMBLE.client(), SELF, () -> {})) {
      assertThat(reopened.list().disks().get(2).drives())
          .extracting(Drive::serial)
          .containsExactly("S2");
    }
  }

  @Test
  void oldErrorsDrainNothing() throws IOException {
    report(withErrors(2000), "sd1");
    report(withErrors(2019), "sd1");

    assertThat(disks.takingCopies()).hasSize(2);
  }

  @Test
  void errorsThatGrowDuringARestartDrainTheDisk() throws IOException {
    report(withErrors(2000), "sd1");
    watcher = newWatcher();
    report(withErrors(2020), "sd1");

    assertThat(disks.takingCopies()).extracting(Disk::number).containsExactly(2);
  }

  @ParameterizedTest
  @CsvSource({"7200, 2199, 2", "7200, 2200, 1", "7200, 20000, 1", "0, 20000, 2"})
  @Tag("long")
  void aHardDiskThatKeepsReplacingSectorsIsDrainedAlsoAfterARestart(
      int rotations, int replaced, int inUse) throws IOException {
    String json =
        """
        {"smart_status": {"passed": true}, "rotation_rate": %d, "ata_smart_attributes":
          {"table": [{"name": "Reallocated_Sector_Ct", "raw": {"value": %d}}]}}
        """;
    report("{\"smart_status\":{\"passed\":true}}", "sd1");
    report(json.formatted(rotations, 2000), "sd1");
    watcher = newWatcher();

    report(json.formatted(rotations, replaced), "sd1");

    assertThat(disks.takingCopies()).hasSize(inUse);
  }

  @ParameterizedTest
  @CsvSource({"S8, 1", "S9, 2"})
  void twoPathsAreOneDriveAndTwoDrivesARaid(String secondSerial, int inUse) throws IOException {
    Files.writeString(
        Files.createDirectories(top.resolve("sd1/slaves/sd8")).resolve("serial"), "S8");
    Files.writeString(
        Files.createDirectories(top.resolve("sd1/slaves/sd9")).resolve("serial"), secondSerial);
    reportFailing("sd9");

    assertThat(disks.takingCopies()).hasSize(inUse);
  }

  @Test
  void aHotDriveIsNamedAndStaysInUse() throws IOException {
    report("{\"smart_status\":{\"passed\":false,\"scsi\":{\"asc\":11,\"ascq\":1}}}", "sd1");

    assertThat(watcher.heatOf(1)).isPresent();
    assertThat(disks.takingCopies()).hasSize(2);
  }

  @Test
  void aDrainedDriveThatIsWellAgainIsNotForgotten() throws IOException {
    reportFailing("sd1");
    report(withErrors(0), "sd1");

    assertThat(watcher.warningOf(1).orElseThrow().reason()).contains("undrain");
  }

  @Test
  void onlyADriveThatHasAnsweredCountsAsWatched() throws IOException {
    report(withErrors(0), "sd1");
    report("{\"smart_status\":{\"passed\":true},\"smart_support\":{\"available\":false}}", "sd2");

    assertThat(List.of(0, 1, 2))
        .filteredOn(disk -> watcher.reportedAt(disk).isPresent())
        .containsExactly(1);
  }

  private static String withErrors(int count) {
    return "{\"smart_status\":{\"passed\":true},\"nvme_smart_health_information_log\":{\"media_errors\":%d}}"
        .formatted(count);
  }

  private void reportFailing(String... drives) throws IOException {
    report("{\"smart_status\":{\"passed\":false}}", drives);
  }

  private void report(String json, String... drives) throws IOException {
    for (String drive : drives) {
      Files.writeString(
          Files.createDirectories(top.resolve("sandrift-smart")).resolve(drive + ".json"), json);
    }
    watcher.poll(true);
  }
}
