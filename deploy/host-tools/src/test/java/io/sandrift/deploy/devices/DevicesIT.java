package io.sandrift.deploy.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.deploy.devices.DiskLabelReader.Inspection;
import io.sandrift.load.Program;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.DeviceStack;
import io.sandrift.server.disks.DiskLabel;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.SystemFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.math.BigInteger;
import java.nio.ByteBuffer;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Formats loop devices. */
@Tag("gate")
class DevicesIT {
  private static final String KEY = "ab".repeat(32);
  private static final long PLAINTEXT_AT = 100 << 20;

  @TempDir Path directory;
  private LoopMachine machine;
  private String device;

  @BeforeEach
  void attach() throws IOException {
    assumeTrue(Files.isWritable(Path.of("/dev/loop-control")), "needs root and loop devices");
    Program.XFSPROGS.require();
    Program.E2FSPROGS.require();
    Program.CRYPTSETUP.require();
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
  void anEnlargedDeviceShowsUnusedSpaceUntilItsFileSystemHasGrown() throws IOException {
    Path mount = format(plan(false), Optional.empty()).mount();
    assertThat(stackAt(mount).hasUnusedSpace()).isFalse();
    enlarge();
    growth().rescan(stackAt(mount));
    assertThat(stackAt(mount).hasUnusedSpace()).isTrue();

    growth().grow(stackAt(mount));

    assertThat(stackAt(mount).hasUnusedSpace()).isFalse();
  }

  @Test
  void anEncryptedDiskGrowsWithItsOwnKey() throws IOException {
    FormattedDisk disk = format(plan(false), Optional.of(KEY));
    // The mapping is imitated, so its directory in sysfs is too.
    Path mapping = directory.resolve("dm-0");
    Files.createDirectories(mapping.resolve("dm"));
    Files.writeString(mapping.resolve("dm/uuid"), "CRYPT-LUKS2-0-" + disk.mapping());
    Files.writeString(mapping.resolve("dm/name"), disk.mapping());
    Files.writeString(mapping.resolve("size"), stackAt(disk.mount()).top().attribute("size"));
    Files.createSymbolicLink(
        Files.createDirectory(mapping.resolve("slaves")).resolve("lower"),
        Path.of(device.replace("/dev/", "/sys/block/")));
    assertThat(DeviceStack.layersUpTo(mapping)).noneMatch(DeviceStack.Layer::canGrow);
    enlarge();

    growth().rescan(new DeviceStack(disk.mount(), "xfs", 0, DeviceStack.layersUpTo(mapping)));
    growth().grow(new DeviceStack(disk.mount(), "xfs", 0, DeviceStack.layersUpTo(mapping)));

    assertThat(stackAt(disk.mount()).fileSystemBytes()).isGreaterThan(900 << 20);
  }

  @ParameterizedTest
  @CsvSource({"gpt, 1, false", "gpt, 2, true", "dos, 2, true", "dos, 5, true"})
  void onlyTheLastPartitionGrows(String table, int number, boolean grows) throws IOException {
    Program.FDISK.require();
    machine.run("truncate", "--size=700M", directory.resolve("image0").toString());
    machine.run("losetup", "--set-capacity", device);
    String second = number == 5 ? ",,E\n,\n" : ",\n";
    Path script =
        Files.writeString(directory.resolve("table"), "label: " + table + "\n,320M\n" + second);
    machine.run(
        "sh", "-c", "sfdisk --quiet --no-tell-kernel \"$0\" <\"$1\"", device, script.toString());
    machine.run("partx", "--add", device);
    Path mount = Files.createDirectory(directory.resolve("mine"));
    try {
      machine.run("mkfs.xfs", "-q", device + "p" + number);
      machine.run("mount", device + "p" + number, mount.toString());
      enlarge();
      growth().rescan(stackAt(mount));
      assertThat(stackAt(mount).hasUnusedSpace()).isEqualTo(grows);

      growth().grow(stackAt(mount));

      assertThat(stackAt(mount).fileSystemBytes() > 600 << 20).isEqualTo(grows);
      assertThat(stackAt(mount).hasUnusedSpace()).isFalse();
      assertThat(stackAt(mount).top().sizeBytes() % 4096).as("the rest of a LUKS sector").isZero();
    } finally {
      machine.stop();
      machine.run("partx", "--delete", device);
    }
  }

  @Test
  void ext4GrowsWhileItIsMounted() throws IOException {
    Path mount = Files.createDirectory(directory.resolve("mine"));
    machine.run("mkfs.ext4", "-q", device);
    machine.run("mount", device, mount.toString());
    assertThat(stackAt(mount).hasUnusedSpace()).isFalse();
    enlarge();
    growth().rescan(stackAt(mount));
    assertThat(stackAt(mount).hasUnusedSpace()).isTrue();
    assumeTrue(mayResizeExt4(), "needs CAP_SYS_RESOURCE");

    growth().grow(stackAt(mount));

    assertThat(stackAt(mount).hasUnusedSpace()).isFalse();
  }

  private static boolean mayResizeExt4() throws IOException {
    String status = Files.readString(Path.of("/proc/self/status"));
    return new BigInteger(status.replaceAll("(?s).*CapEff:\\s*(\\w+).*", "$1"), 16).testBit(24);
  }

  private void enlarge() {
    machine.run("truncate", "--size=1G", directory.resolve("image0").toString());
  }

  private DiskGrowth growth() {
    return new DiskGrowth(machine.tools, machine.files);
  }

  private static DeviceStack stackAt(Path mount) throws IOException {
    return DeviceStack.at(mount).orElseThrow();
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
    FormattedDisk disk = format(plan(false), Optional.empty());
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
    FormattedDisk disk =
        again.kept().isEmpty() ? format(again, key) : again.kept().keySet().iterator().next();
    mounts().mount(disk, scan());

    assertThat(machine.files.disks()).containsExactly(disk);
    assertThat(Files.getFileStore(machine.files.mountOf(1)).type()).isEqualTo("xfs");
    assertThat(machine.files.unfinished(scan())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aUsedDeviceLosesItsPlaintextBeforeItIsEncrypted(boolean makesHoles) throws IOException {
    putPlaintext();
    machine.fails = command -> !makesHoles && command.contains("--punch-hole");

    List<Device> overwritten = overwrite();

    // Checked first, because mkfs discards a loop device, which a hard disk ignores.
    assertThat(plaintext()).containsOnly(0);
    format(new DevicePlan(overwritten, Map.of(), List.of()), Optional.of(KEY));
  }

  @Test
  void aDeviceThatIsHalfOverwrittenDoesNotLookBlank() throws IOException {
    putPlaintext();
    machine.cutsOffAfter = command -> command.contains("--punch-hole");
    assertThatThrownBy(this::overwrite).hasCauseInstanceOf(LoopMachine.CutOff.class);
    machine.cutsOffAfter = command -> false;

    assertThatThrownBy(() -> plan(false)).hasMessageContaining("data of an unknown kind");
  }

  @Test
  void aRepeatedRunSkipsWhatIsOverwritten() throws IOException {
    putPlaintext();
    overwrite();

    machine.fails = command -> command.contains("--punch-hole") || command.contains("--zeroout");

    assertThat(overwrite()).hasSize(1);
    assertThat(plaintext()).containsOnly(0);
  }

  @Test
  void aDeviceThatOnlyLooksBlankIsOverwritten() throws IOException {
    machine.run("dd", "if=/dev/urandom", "of=" + device, "bs=1M", "seek=100", "count=2");

    new DeviceFormatter(machine.tools, machine.files)
        .overwrite(plan(false).toFormat(), false, line -> {});

    assertThat(plaintext()).containsOnly(0);
  }

  private void putPlaintext() throws IOException {
    machine.run("mkfs.ext4", "-q", device);
    try (RandomAccessFile file = new RandomAccessFile(device, "rwd")) {
      file.seek(PLAINTEXT_AT);
      file.writeBytes("secret");
    }
  }

  private byte[] plaintext() throws IOException {
    byte[] found = new byte[6];
    try (RandomAccessFile file = new RandomAccessFile(device, "r")) {
      file.seek(PLAINTEXT_AT);
      file.readFully(found);
    }
    return found;
  }

  private List<Device> overwrite() throws IOException {
    return new DeviceFormatter(machine.tools, machine.files)
        .overwrite(plan(true).toFormat(), true, line -> {});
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
    assertThatThrownBy(() -> mounts().adopt(scan(), List.of("wrong"), any -> true, false))
        .hasMessageContaining("no known key");
    FormattedDisk disk =
        mounts().adopt(mounts().formatted().get(0), List.of("wrong", KEY), label::equals, false);

    assertThat(DiskLabel.read(disk.mount())).contains(label);
    assertThat(machine.files.keys()).containsExactly(KEY);
  }

  @Test
  void wipeSparesAFormerDiskUnlessAClusterCanBeAsked() throws IOException {
    fillAndReinstall();

    assertThatThrownBy(() -> plan(true)).hasMessageContaining("may hold a server's data");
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
    FormattedDisk disk = format(plan(false), Optional.of(KEY));
    machine.stop();
    Files.delete(fstab());

    assertThatThrownBy(() -> mounts().adopt(scan(), List.of("wrong"), any -> true, false))
        .hasMessageContaining("no server's data");
    assertThat(machine.files.keyFile(disk)).hasContent(KEY);
  }

  @Test
  void aDiskInFstabGetsItsLostKeyBack() throws IOException {
    FormattedDisk disk = format(plan(false), Optional.of(KEY));
    machine.stop();
    Files.delete(machine.files.keyFile(disk));

    assertThat(mounts().adopt(scan(), List.of("wrong", KEY), any -> true, false)).isEqualTo(disk);
    assertThat(machine.files.keyFile(disk)).hasContent(KEY);
  }

  @Test
  void anotherServersDiskIsNotMounted() throws IOException {
    fillAndReinstall();

    assertThatThrownBy(() -> mounts().adopt(scan(), List.of(KEY), any -> false, false))
        .hasMessageContaining("another server");
    assertThat(machine.files.disks()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lookingAtADiskThatWasNotUnmountedWritesNothing(boolean encrypts) throws IOException {
    FormattedDisk disk = format(plan(false), Optional.of(KEY).filter(any -> encrypts));
    DiskLabel label = fill(disk.mount());
    machine.stop();
    assertThat(look().inspect(scan(), List.of()))
        .isEqualTo(new Inspection(Optional.of(label), false, true, Optional.empty()));
    mounts().mount(disk, scan());
    machine.run("xfs_io", "-x", "-fc", "pwrite 0 4k", "-c", "shutdown -f", disk.mount() + "/new");
    machine.reinstall();
    String before = writtenSectors();

    assertThatThrownBy(() -> mounts().adopt(scan(), List.of(KEY), any -> false, false))
        .hasMessageContaining("another server");

    assertThat(look().inspectAll(scan(), List.of(KEY)))
        .containsExactly(new Inspection(Optional.of(label), false, false, Optional.empty()));
    assertThat(writtenSectors()).isEqualTo(before);
  }

  @Test
  void aDiskIsRecognisedOnTheAdministratorsOwnFileSystemAndAfterAReset() throws IOException {
    Path mount = Files.createDirectory(directory.resolve("mine"));
    machine.run("mkfs.ext4", "-q", device);
    machine.run("mount", device, mount.toString());
    DiskLabel label = fill(Files.createDirectory(mount.resolve(FormattedDisk.ASIDE + "1")));
    machine.stop();

    assertThat(look().inspectAll(scan(), List.of()))
        .containsExactly(new Inspection(Optional.of(label), true, true, Optional.empty()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "var/lib/sandrift"})
  void aDataDirectoryIsRecognised(String place) throws IOException {
    Path mount = format(plan(false), Optional.empty()).mount();
    Files.writeString(
        Files.createDirectories(mount.resolve(place)).resolve("server.json"),
        "{\"id\": \"b\", \"dataId\": \"1\"}");
    machine.stop();

    assertThat(look().inspect(scan(), List.of()).dataOf()).contains("b");
  }

  @Test
  void lookingAtAMountedExt4LeavesItsOrphansAlone() throws IOException {
    machine.run("mkfs.ext4", "-q", device);
    for (String change :
        List.of("write /dev/null open", "ssv last_orphan 12", "feature needs_recovery")) {
      machine.run("debugfs", "-w", "-R", change, device);
    }
    String before = writtenSectors();

    assertThat(look().inspectAll(scan(), List.of()))
        .extracting(Inspection::isClean)
        .containsExactly(false);
    assertThat(writtenSectors()).isEqualTo(before);
  }

  @Test
  void aMappingThatCannotBeClosedIsTidiedLater() throws IOException {
    fillAndReinstall();
    machine.fails = command -> command.contains("close");
    assertThatThrownBy(() -> look().inspect(scan(), List.of(KEY)))
        .hasMessageContaining("cryptsetup close");
    machine.fails = command -> false;

    look().cleanUp();

    assertThat(machine.tools.succeeds("cryptsetup", "status", "sandrift-look")).isFalse();
  }

  @Test
  void aDiskWhoseLabelIsOnlyInTheLogNeedsForce() throws IOException {
    Path mount = format(plan(false), Optional.empty()).mount();
    DiskLabel label = fill(mount);
    machine.run("xfs_io", "-x", "-c", "fsync", "-c", "shutdown -f", mount + "/sandrift/disk.json");
    machine.reinstall();

    assertThatThrownBy(() -> mounts().adopt(scan(), List.of(), any -> true, false))
        .hasMessageContaining("--force");
    assertThat(DiskLabel.read(mounts().adopt(scan(), List.of(), any -> true, true).mount()))
        .contains(label);
  }

  @Test
  void aDiskInFstabIsNotMountedWhileAProgramHasItOpen() throws IOException {
    FormattedDisk disk = format(plan(false), Optional.empty());
    assertThat(mounts().adopt(scan(), List.of(), any -> true, false)).isEqualTo(disk);
    machine.stop();

    try (InputStream open = Files.newInputStream(Path.of(device))) {
      assertThat(open.read()).isPositive();
      assertThatThrownBy(() -> mounts().adopt(scan(), List.of(), any -> true, true))
          .hasMessageContaining("in use by");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "transport, Some SSD, false",
    "nvme9/transport, Some SSD, true",
    "transport, Amazon Elastic Block Store, true"
  })
  void onlyAnNvmeDriveWithOneControllerIsNeverShared(String file, String model, boolean mayBeShared)
      throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("nvme9n1"), Path.of(device));
    Map<String, ?> drive = Map.of("name", link.toString(), "tran", "nvme", "model", model);
    machine.listing = Json.MAPPER.writeValueAsString(Map.of("blockdevices", List.of(drive)));
    machine.madeUpFiles.put("/sys/block/nvme9n1/device/" + file, "pcie");

    assertThat(scan().mayBeShared()).isEqualTo(mayBeShared);
  }

  @Test
  void scatteredWritesTakeOnlyTheirOwnSpaceOnANewDisk() throws IOException {
    Path path = format(plan(false), Optional.empty()).mount().resolve("extents-1024k-0");
    try (FileLayer.ExtentFile file = new SystemFiles().open(path)) {
      for (long slot = 0; slot < 16; slot++) {
        file.write(ByteBuffer.allocate(slot < 8 ? 1 << 20 : 4096), slot << 20);
      }
      file.sync();

      assertThat(Long.parseLong(machine.run("stat", "--format=%b", path.toString()).strip()) * 512)
          .isLessThan(9 << 20);
    }
  }

  @Test
  void aReleasedDiskLeavesTheTablesAsTheyWere() throws IOException {
    byte[] before =
        "# caf\u00e9\n\n/dev/none  /  ext4 defaults 0 1\n".getBytes(StandardCharsets.ISO_8859_1);
    Files.write(fstab(), before);
    FormattedDisk disk = format(plan(false), Optional.of(KEY));

    mounts().release(disk);

    assertThat(fstab()).hasBinaryContent(before);
    assertThat(fstab().resolveSibling("crypttab")).isEmptyFile();
    assertThat(List.of(disk.mount(), machine.files.keyFile(disk))).noneMatch(Files::exists);
  }

  @ParameterizedTest
  @CsvSource({
    "sdx,sata,400,none,''",
    "nvme9n1,nvme,400,none,''",
    "sdx,iscsi,400,none,network disk",
    "sdx,fc,400,none,network disk",
    "sdx,usb,400,none,no built-in disk",
    "zram9,,400,none,no built-in disk",
    "rbd9,,400,none,network disk",
    "sdx,sas,0,none,sg_format",
    "sdx,sata,400,host-managed,zoned"
  })
  void allMeansBuiltInDisksAlsoInHotPlugBays(
      String name, String transport, int mebibytes, String zoned, String whyNot)
      throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve(name), Path.of(device));
    Map<String, ?> drive =
        Map.of(
            "name",
            link.toString(),
            "type",
            "disk",
            "size",
            mebibytes << 20,
            "tran",
            String.valueOf(transport),
            "rm",
            true,
            "zoned",
            zoned);
    machine.listing = Json.MAPPER.writeValueAsString(Map.of("blockdevices", List.of(drive)));

    DevicePlan plan =
        DevicePlan.ofAll(new DeviceScan(machine.tools, machine.files).all(), machine.files);

    assertThat(plan.toFormat()).hasSize(whyNot.isEmpty() ? 1 : 0);
    assertThat(String.join("", plan.skipped())).contains(whyNot);
  }

  private String writtenSectors() throws IOException {
    return Files.readString(Path.of("/sys/block", device.substring("/dev/".length()), "stat"))
        .strip()
        .split(" +")[6];
  }

  private DiskLabelReader look() {
    return new DiskLabelReader(machine.tools, machine.files);
  }

  private void cutOffAfter(String step, Optional<String> key) throws IOException {
    DevicePlan first = plan(false);
    machine.cutsOffAfter = command -> String.join(" ", command).startsWith(step);
    assertThatThrownBy(() -> format(first, key)).isInstanceOf(LoopMachine.CutOff.class);
    machine.cutsOffAfter = command -> false;
    machine.stop();
  }

  private DiskLabel fillAndReinstall() throws IOException {
    DiskLabel label = fill(format(plan(false), Optional.of(KEY)).mount());
    machine.reinstall();
    return label;
  }

  private static DiskLabel fill(Path mount) throws IOException {
    DiskLabel label =
        new DiskLabel(new UUID(0, 1), new UUID(0, 2), new ServerId("a"), new UUID(0, 3), "/");
    Files.write(
        Files.createDirectory(mount.resolve("sandrift")).resolve("disk.json"),
        Json.stored(1, label));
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
    return DevicePlan.ofNamed(List.of(scan()), machine.files, wipes, disk -> true, false);
  }

  private FormattedDisk format(DevicePlan plan, Optional<String> key) throws IOException {
    return new DeviceFormatter(machine.tools, machine.files)
        .format(plan.toFormat().get(0), key, Set.of());
  }
}
