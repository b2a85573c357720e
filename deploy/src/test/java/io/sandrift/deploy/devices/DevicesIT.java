package io.sandrift.deploy.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.deploy.linux.LocalHost;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.DiskLabel;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Formats loop devices. Needs root, xfsprogs and cryptsetup. */
class DevicesIT {
  private static final String KEY = "ab".repeat(32);

  @TempDir Path directory;
  private LoopMachine machine;
  private String device;

  @BeforeEach
  void attach() throws IOException {
    Tools real = new Tools(new LocalHost());
    assumeTrue(
        Files.isWritable(Path.of("/dev/loop-control"))
            && real.succeeds("mkfs.xfs", "-V")
            && real.succeeds("cryptsetup", "--version"));
    machine = new LoopMachine(directory);
    device = machine.newDevice();
  }

  @AfterEach
  void detach() {
    if (machine != null) {
      machine.close();
    }
  }

  @Test
  void aFileSystemIsErasedOnlyWithWipe() throws IOException {
    machine.run("mkfs.ext4", "-q", "-L", "photos", device);

    assertThatThrownBy(() -> plan(false)).hasMessageContaining("holds ext4 'photos'");
    format(plan(true), Optional.empty());
    assertThat(scan().signatures()).extracting(Device.Signature::type).containsExactly("xfs");
  }

  @Test
  void dataWithoutASignatureAreNotBlank() throws IOException {
    Files.writeString(Path.of(device), "a raw database", StandardOpenOption.WRITE);

    assertThatThrownBy(() -> plan(false)).hasMessageContaining("data of an unknown kind");
  }

  @Test
  void aDeviceInUseIsNeverWipedEvenIfNoMountShowsIt() throws IOException {
    Path mount = Files.createDirectory(directory.resolve("mine"));
    machine.run("mkfs.ext4", "-q", device);
    machine.run("mount", device, mount.toString());
    assertThatThrownBy(() -> plan(true)).hasMessageContaining("mounted at " + mount);

    try (OutputStream open = Files.newOutputStream(mount.resolve("file"))) {
      open.write(1);
      machine.run("umount", "--lazy", mount.toString());
      assertThatThrownBy(() -> plan(true)).hasMessageContaining("in use by a mount");
    }
  }

  @Test
  void aDeviceInTheAdministratorsFstabIsNeverWiped() throws IOException {
    machine.run("mkfs.ext4", "-q", "-L", "photos", device);
    Files.writeString(fstab(), "LABEL=\"photos\"\t/mnt ext4 defaults 0 0");

    assertThatThrownBy(() -> plan(true)).hasMessageContaining("has a line for it");
  }

  @Test
  void aDeviceThatChangesAfterTheQuestionIsLeftAlone() throws IOException {
    DevicePlan agreed = plan(false);
    machine.run("mkfs.ext4", "-q", device);

    assertThatThrownBy(() -> format(agreed, Optional.empty()))
        .hasMessageContaining("has changed meanwhile");
    assertThat(scan().contents()).isEqualTo("ext4");
  }

  @Test
  void anUnmountedDiskOfTheServerIsKeptDespiteWipe() throws IOException {
    BootDisk disk = format(plan(false), Optional.empty());
    machine.stop();

    assertThat(plan(true).kept()).containsOnlyKeys(disk);
  }

  @ParameterizedTest
  @CsvSource({
    "wipefs --all,true",
    "cryptsetup luksFormat,true",
    "mkfs.xfs,true",
    "mkfs.xfs,false",
    "install,true",
    "mount,false"
  })
  void aRunThatWasCutOffCanBeRepeated(String step, boolean encrypts) throws IOException {
    Optional<String> key = Optional.of(KEY).filter(any -> encrypts);
    cutOffAfter(step, key);

    DevicePlan again = plan(false);
    BootDisk disk =
        again.kept().isEmpty() ? format(again, key) : again.kept().keySet().iterator().next();
    mounts().mount(disk, scan());

    assertThat(machine.files.disks()).containsExactly(disk);
    assertThat(Files.getFileStore(machine.files.mountOf(1)).type()).isEqualTo("xfs");
    assertThat(machine.files.unfinished(scan())).isEmpty();
  }

  @Test
  void aRunThatWasCutOffGivesNoRightToLaterContents() throws IOException {
    cutOffAfter("wipefs --all", Optional.empty());
    machine.run("mkfs.ext4", "-q", device);

    assertThatThrownBy(() -> plan(false)).hasMessageContaining("holds ext4");
  }

  @Test
  void aReinstalledMachineGetsItsDiskBackOnlyWithTheKey() throws IOException {
    DiskLabel label = fillAndReinstall();

    assertThatThrownBy(() -> plan(false)).hasMessageContaining("a Sandrift cluster's data");
    assertThatThrownBy(() -> mounts().adopt(scan(), List.of("wrong"), any -> true))
        .hasMessageContaining("no known key");
    BootDisk disk =
        mounts().adopt(mounts().formatted().get(0), List.of("wrong", KEY), label::equals);

    assertThat(DiskLabel.read(disk.mount())).contains(label);
    assertThat(machine.files.keys()).containsExactly(KEY);
  }

  @Test
  void wipeSparesADiskThatTheServerMayMiss() throws IOException {
    fillAndReinstall();

    assertThatThrownBy(() -> plan(true)).hasMessageContaining("may hold this server's data");
  }

  @Test
  void aDeviceThatAProgramHasOpenIsRefused() throws IOException {
    try (InputStream open = Files.newInputStream(Path.of(device))) {
      assertThat(open.read()).isZero();
      assertThatThrownBy(() -> plan(true))
          .hasMessageContaining("process " + ProcessHandle.current().pid());
    }
  }

  @Test
  void aFailedMountKeepsTheKeyOfADiskThatFstabHasLost() throws IOException {
    BootDisk disk = format(plan(false), Optional.of(KEY));
    machine.stop();
    Files.delete(fstab());

    assertThatThrownBy(() -> mounts().adopt(scan(), List.of("wrong"), any -> true))
        .hasMessageContaining("no server's data");
    assertThat(machine.files.keyFile(disk)).hasContent(KEY);
  }

  @Test
  void aDiskInFstabGetsItsLostKeyBack() throws IOException {
    BootDisk disk = format(plan(false), Optional.of(KEY));
    machine.stop();
    Files.delete(machine.files.keyFile(disk));

    assertThat(mounts().adopt(scan(), List.of("wrong", KEY), any -> true)).isEqualTo(disk);
    assertThat(machine.files.keyFile(disk)).hasContent(KEY);
  }

  @Test
  void anotherServersDiskIsNotMounted() throws IOException {
    fillAndReinstall();

    assertThatThrownBy(() -> mounts().adopt(scan(), List.of(KEY), any -> false))
        .hasMessageContaining("another server");
    assertThat(machine.files.disks()).isEmpty();
  }

  @Test
  void aReleasedDiskLeavesTheTablesAsTheyWere() throws IOException {
    byte[] before =
        "# caf\u00e9\n\n/dev/none  /  ext4 defaults 0 1\n".getBytes(StandardCharsets.ISO_8859_1);
    Files.write(fstab(), before);
    BootDisk disk = format(plan(false), Optional.of(KEY));

    mounts().release(disk);

    assertThat(fstab()).hasBinaryContent(before);
    assertThat(fstab().resolveSibling("crypttab")).isEmptyFile();
    assertThat(List.of(disk.mount(), machine.files.keyFile(disk))).noneMatch(Files::exists);
  }

  @ParameterizedTest
  @CsvSource({
    "sdx,sata,true",
    "nvme9n1,nvme,true",
    "sdx,iscsi,false",
    "sdx,fc,false",
    "sdx,usb,false",
    "zram9,,false",
    "rbd9,,false"
  })
  void allMeansBuiltInDisks(String name, String transport, boolean isAmongAll) throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve(name), Path.of(device));
    machine.listing =
        Json.MAPPER.writeValueAsString(
            Map.of(
                "blockdevices",
                List.of(
                    Map.of(
                        "name",
                        link.toString(),
                        "type",
                        "disk",
                        "size",
                        400 << 20,
                        "tran",
                        String.valueOf(transport)))));

    assertThat(
            DevicePlan.ofAll(new DeviceScan(machine.tools, machine.files).all(), machine.files)
                .toFormat())
        .hasSize(isAmongAll ? 1 : 0);
  }

  private void cutOffAfter(String step, Optional<String> key) throws IOException {
    DevicePlan first = plan(false);
    machine.cutsOffAfter = command -> String.join(" ", command).startsWith(step);
    assertThatThrownBy(() -> format(first, key)).isInstanceOf(LoopMachine.CutOff.class);
    machine.cutsOffAfter = command -> false;
    machine.stop();
  }

  private DiskLabel fillAndReinstall() throws IOException {
    Path mount = format(plan(false), Optional.of(KEY)).mount();
    DiskLabel label =
        new DiskLabel(new UUID(0, 1), new UUID(0, 2), new ServerId("a"), new UUID(0, 3), "/");
    Files.write(
        Files.createDirectory(mount.resolve("sandrift")).resolve("disk.json"),
        Json.stored(1, label));
    machine.reinstall();
    return label;
  }

  private Path fstab() {
    return machine.files.etc().resolve("fstab");
  }

  private DiskMounts mounts() {
    return new DiskMounts(machine.tools, machine.files);
  }

  private Device scan() throws IOException {
    return new DeviceScan(machine.tools, machine.files).named(device);
  }

  private DevicePlan plan(boolean wipes) throws IOException {
    return DevicePlan.ofNamed(List.of(scan()), machine.files, wipes, disk -> true, old -> true);
  }

  private BootDisk format(DevicePlan plan, Optional<String> key) throws IOException {
    return new DeviceFormatter(machine.tools, machine.files)
        .format(plan.toFormat().get(0), key, Set.of());
  }
}
