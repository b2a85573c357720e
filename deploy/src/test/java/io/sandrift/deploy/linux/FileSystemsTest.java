package io.sandrift.deploy.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FileSystemsTest {

  @Test
  void anExt4IsCheckedBeforeItIsMountedForWriting() {
    assertThat(programsToMountWith("errors=remount-ro")).containsSubsequence("e2fsck", "mount");
  }

  @Test
  void aReadOnlyMountOptionPreventsRepairs() {
    assertThat(programsToMountWith("ro,norecovery")).contains("mount").doesNotContain("e2fsck");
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

  private static final class HostWithExt4 implements Host {

    final List<String> programs = new ArrayList<>();

    @Override
    public Result run(Duration limit, List<String> command) {
      programs.add(command.get(0));
      return new Result(0, command.get(0).equals("blkid") ? "ext4" : "", "");
    }

    @Override
    public Result runBeside(String daemon, Duration limit, List<String> command) {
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
