package io.sandrift.deploy.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileSystemsTest {

  @Test
  void anExt4IsCheckedBeforeItIsMountedForWriting() {
    assertThat(programsToMountWith("errors=remount-ro")).containsSubsequence("e2fsck", "mount");
  }

  @Test
  void aReadOnlyMountOptionPreventsRepairs() {
    assertThat(programsToMountWith("ro,norecovery")).contains("mount").doesNotContain("e2fsck");
  }

  @Test
  void aNewXfsLacksTheNewerFeaturesThatItsMkfsKnows() {
    OldHost host = new OldHost("", 0);

    host.format("xfs");

    assertThat(host.mkfs).containsSubsequence("-i", "nrext64=0").doesNotContain("parent=0");
  }

  @ParameterizedTest
  @CsvSource({"1.46.5, false", "1.47.0, true", "2.0.0, true"})
  void orphanFileIsTurnedOffWhereMkfsKnowsIt(String version, boolean isTurnedOff) {
    OldHost host = new OldHost(version, 0);

    host.format("ext4");

    assertThat(host.mkfs.contains("^orphan_file")).isEqualTo(isTurnedOff);
  }

  @Test
  void anExt4ThatFillsItsDiskNeedsNoResize2fs() {
    assertThatNoException().isThrownBy(new OldHost("", 64 << 20)::grow);
  }

  @Test
  void anExt4ThatCannotGrowToItsDiskIsAFailure() {
    assertThatThrownBy(new OldHost("", 128 << 20)::grow).hasMessageContaining("could not grow");
  }

  /** Its mkfs.xfs knows only nrext64, and its resize2fs refuses an ext4 of 64 MiB. */
  private static final class OldHost extends HostWithExt4 {
    private static final HostDisks.Disk DISK =
        new HostDisks.Disk("key", "initiator", "target", List.of(), "sdb", true);

    private final FileSystems systems =
        new FileSystems(this, "/marks", new FileSystems.Advice("", "", "", ""));
    private final String e2fsprogs;
    private final long diskBytes;
    List<String> mkfs = List.of();

    OldHost(String e2fsprogs, long diskBytes) {
      this.e2fsprogs = e2fsprogs;
      this.diskBytes = diskBytes;
    }

    void format(String type) {
      Login login =
          new Login("initiator", "target", "wwid", List.of("host:3260"), false, false, "");
      systems.mount(DISK, login, "", new FileSystems.Wish(type, List.of(), false), "/stage");
    }

    void grow() {
      systems.grow(DISK, new Mounts.Mount("8:16", "/", "/stage", List.of("rw"), "ext4"));
    }

    @Override
    public Result run(Duration limit, List<String> command) {
      if (command.contains("-q")) {
        mkfs = command;
        return new Result(0, "", "");
      }
      return switch (command.get(0)) {
        case "mkfs.xfs" -> new Result(command.contains("nrext64=0") ? 0 : 1, "", "");
        case "mkfs.ext4" -> new Result(0, "", "mke2fs " + e2fsprogs + " (a date)\n");
        case "resize2fs" -> new Result(1, "", "Filesystem has unsupported feature(s)");
        case "dumpe2fs" -> new Result(0, "Block count:   16384\nBlock size:    4096\n", "");
        default -> new Result(0, "", "");
      };
    }

    @Override
    public Optional<String> read(String path) {
      return Optional.of(Long.toString(diskBytes / 512));
    }

    /** The mark of an interrupted mkfs, so that no target is asked whether the disk is blank. */
    @Override
    public List<String> list(String directory) {
      return List.of(ShortHash.of(DISK.initiator()));
    }
  }

  private static List<String> programsToMountWith(String options) {
    HostWithExt4 host = new HostWithExt4();
    List<String> portals = List.of("127.0.0.1:3260");
    new FileSystems(host, "/marks", new FileSystems.Advice("", "", "", ""))
        .mount(
            new HostDisks.Disk("key", "initiator", "target", portals, "sdb", true),
            new Login("initiator", "target", "wwid", portals, false, false, ""),
            "",
            new FileSystems.Wish("ext4", List.of(options), false),
            "/stage");
    return host.programs;
  }

  private static class HostWithExt4 implements Host {

    final List<String> programs = new ArrayList<>();

    @Override
    public Result run(Duration limit, List<String> command) {
      programs.add(command.get(0));
      return new Result(0, command.get(0).equals("blkid") ? "ext4" : "", "");
    }

    @Override
    public Result runInNamespacesOf(String daemon, Duration limit, List<String> command) {
      throw new UnsupportedOperationException("no daemon runs here");
    }

    @Override
    public Optional<String> read(String path) {
      return Optional.empty();
    }

    @Override
    public List<String> list(String directory) {
      return List.of();
    }
  }
}
