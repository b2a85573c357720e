package io.sandrift.deploy.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.load.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes the key of a mounted loop device. {@code DiskKeyRotationIT} interrupts that. */
@Tag("gate")
class DiskKeyChangeIT {
  private static final String OLD = "ab".repeat(32);
  private static final String NEW = "cd".repeat(32);

  @TempDir Path directory;
  private LoopMachine machine;
  private String device;
  private FormattedDisk disk;

  @BeforeEach
  void format() throws IOException {
    assumeTrue(Files.isWritable(Path.of("/dev/loop-control")), "needs root and loop devices");
    Program.XFSPROGS.require();
    Program.CRYPTSETUP.require();
    machine = new LoopMachine(directory);
    device = machine.newDevice();
    Device blank = new DeviceScan(machine.tools, machine.files).named(device);
    disk =
        new DeviceFormatter(machine.tools, machine.files).format(blank, Optional.of(OLD), Set.of());
  }

  @AfterEach
  void detach() {
    if (machine != null) {
      machine.close();
    }
  }

  @Test
  void onlyTheNewKeyRemainsOnTheDiskAndInItsFiles() throws IOException {
    addKey(OLD);

    assertThat(change()).isZero();

    assertThat(accepted()).containsExactly(NEW);
    assertThat(machine.files.keyFile(disk)).hasContent(NEW);
    assertThat(machine.files.directory().toFile().list())
        .containsOnly("lock", disk.uuid() + ".key");
  }

  @Test
  void anAdministratorsPassphraseIsKeptAndCounted() throws IOException {
    addKey("mine");

    assertThat(change()).isOne();
  }

  @Test
  void aLostKeyFileIsMadeAgainWithTheClustersOldKey() throws IOException {
    Files.delete(machine.files.keyFile(disk));
    assertThatThrownBy(this::change).hasMessageContaining("no known key");

    change(OLD);

    assertThat(machine.files.keyFile(disk)).hasContent(NEW);
    assertThat(accepted()).containsExactly(NEW);
  }

  @ParameterizedTest
  @CsvSource({".key, .copy", "discard, key-slot=0", "sandrift-, #"})
  void aDiskThatTheBootUnlocksInAnotherWayIsLeftAlone(String usual, String edited)
      throws IOException {
    Path crypttab = machine.files.etc().resolve("crypttab");
    Files.writeString(crypttab, Files.readString(crypttab).replace(usual, edited));

    assertIsLeftAlone("the boot may need its old key");
  }

  @Test
  void aDiskWithAKeyringTokenIsLeftAlone() throws IOException {
    machine.run("cryptsetup", "token", "add", "--key-description=mine", device);

    assertIsLeftAlone("keyring token");
  }

  @Test
  void aDiskWithoutAFreeSlotIsLeftAlone() throws IOException {
    for (int slot = 1; slot < 32; slot++) {
      addKey(OLD);
    }

    assertIsLeftAlone("All key slots full");
  }

  @Test
  void aSlotThatCannotBeTestedIsNotTakenForAnotherKeys() throws IOException {
    machine.fails = command -> command.contains("--key-slot=0");

    assertIsLeftAlone("busy");
  }

  @Test
  void aDriveThatDropsTheNewSlotKeepsItsKeyFile() throws IOException {
    machine.ignores = command -> command.contains("luksAddKey");

    assertIsLeftAlone("doesn't accept the key that was just added");
  }

  @Test
  void aDriveThatKeepsTheOldSlotIsReported() {
    machine.ignores = command -> command.contains("luksKillSlot");

    assertThatThrownBy(this::change).hasMessageContaining("hasn't stored the change");
  }

  private void assertIsLeftAlone(String reason) throws IOException {
    assertThatThrownBy(this::change)
        .hasMessageContaining(reason)
        .hasMessageNotContainingAny(OLD, NEW);
    assertThat(machine.files.keyFile(disk)).hasContent(OLD);
    assertThat(accepted()).containsExactly(OLD);
  }

  private int change(String... knownKeys) throws IOException {
    return new DiskKeyChange(machine.tools, machine.files).run(disk, NEW, List.of(knownKeys));
  }

  private void addKey(String key) throws IOException {
    new LuksHeader(machine.tools, device).add(fileOf(key), machine.files.keyFile(disk));
  }

  private List<String> accepted() throws IOException {
    List<String> keys = new ArrayList<>();
    for (String key : List.of(OLD, NEW)) {
      if (machine.tools.succeeds(
          "cryptsetup", "open", "--test-passphrase", "--key-file=" + fileOf(key), device)) {
        keys.add(key);
      }
    }
    return keys;
  }

  private Path fileOf(String key) throws IOException {
    return Files.writeString(directory.resolve("tried"), key);
  }
}
