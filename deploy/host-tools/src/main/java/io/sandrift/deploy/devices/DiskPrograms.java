package io.sandrift.deploy.devices;

import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.HostFailure;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.ControlCharacters;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Runs the system programs that manage disks, such as mkfs.xfs, cryptsetup and mount, and checks
 * that they are installed.
 */
public record DiskPrograms(Host host) {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Returns the output of a program that must succeed. */
  String run(String... command) throws IOException {
    return run(TIMEOUT, List.of(command));
  }

  String run(Duration limit, List<String> command) throws IOException {
    Host.Result result = attempt(limit, command);
    if (result.exitCode() != 0) {
      throw failure(command, result);
    }
    return result.output();
  }

  static IOException failure(List<String> command, Host.Result result) {
    return new IOException(
        "'%s' has failed: %s"
            .formatted(
                String.join(" ", command), ControlCharacters.escapeLine(result.errors().strip())));
  }

  boolean succeeds(String... command) {
    return attempt(TIMEOUT, List.of(command)).exitCode() == 0;
  }

  Host.Result attempt(Duration limit, List<String> command) {
    try {
      return host.run(limit, command);
    } catch (HostFailure e) {
      // Its advice is meant for hosts.
      return new Host.Result(-1, "", String.valueOf(e.getMessage()).replaceFirst(";.*", ""));
    }
  }

  boolean hasSystemd() {
    return host.list("/run/systemd").contains("system");
  }

  /** Fails before anything is erased, if the disks couldn't be finished or unlocked at boot. */
  public void require(boolean encrypts) {
    require(succeeds("mkfs.xfs", "-V"), "mkfs.xfs is missing; install xfsprogs");
    require(hasDriver("/proc/filesystems", "xfs", "xfs"), "this kernel has no XFS");
    if (encrypts) {
      require(succeeds("cryptsetup", "--version"), "cryptsetup is missing; install it");
      require(
          hasDriver("/proc/misc", "device-mapper", "dm-crypt"),
          "this kernel has no device-mapper, which encryption needs");
      require(
          !hasSystemd() || host.list("/lib/systemd").contains("systemd-cryptsetup"),
          "nothing would unlock the disks at boot; install systemd-cryptsetup");
    }
  }

  private static void require(boolean isMet, String otherwise) {
    if (!isMet) {
      throw new CommandFailure(ExitCode.CONFLICT, otherwise);
    }
  }

  private boolean hasDriver(String list, String name, String module) {
    return host.read(list).orElse("").contains(name) || succeeds("modprobe", module);
  }
}
