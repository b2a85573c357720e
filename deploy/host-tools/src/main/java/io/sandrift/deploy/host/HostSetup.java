package io.sandrift.deploy.host;

import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.HostDisks;
import io.sandrift.deploy.linux.HostFailure;
import io.sandrift.deploy.linux.OpenIscsi;
import io.sandrift.deploy.linux.ShortHash;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Checks the programs and writes the settings, such as multipath's, that a host needs for any
 * attached volume.
 */
final class HostSetup {

  private static final Duration TIMEOUT = Duration.ofSeconds(45);

  /** A write on a failed path can land for 12 s. Without any path, I/O waits for the cluster. */
  private static final String MULTIPATH =
      """
      # Written by 'sandrift host attach'. Keep fast_io_fail_tmo at 15 or more.
      devices {
        device {
          vendor "SANDRIFT"
          product ".*"
          path_grouping_policy multibus
          path_selector "queue-length 0"
          path_checker tur
          fast_io_fail_tmo 15
          no_path_retry queue
        }
      }
      """;

  private final Host host;
  private final Path root;

  HostSetup(Host host, Path root) {
    this.host = host;
    this.root = root;
  }

  String hostName() {
    return host.read("/proc/sys/kernel/hostname").orElse("host");
  }

  /** Hypervisors give a clone a new UUID, even if its disk is copied as it is. */
  String machine() {
    return ShortHash.of(
        host.read(root.resolve("etc/machine-id").toString()).orElse("")
            + host.read("/sys/class/dmi/id/product_uuid").orElse("").toLowerCase(Locale.ROOT));
  }

  /**
   * Makes the kernel retry a single path's commands indefinitely while the servers with the data
   * are down. This needs Linux 5.10.
   */
  void retryWithoutLimit(HostDisks.Disk disk) throws IOException {
    String directory = "/sys/class/block/" + disk.device() + "/device/scsi_disk";
    for (String unit : host.list(directory)) {
      Path setting = Path.of(directory, unit, "max_retries");
      if (Files.exists(setting)) {
        Files.writeString(setting, "-1");
      }
    }
  }

  /**
   * @param format the file system to make; empty for none
   */
  void requirePrograms(boolean isMultipath, String format) {
    OpenIscsi iscsi = new OpenIscsi(host);
    if (iscsi.problem().isPresent()) {
      throw HostFailure.permanent(
          "iscsiadm can't be run; install open-iscsi (Red Hat: iscsi-initiator-utils)");
    }
    if (isMultipath && !iscsi.hasMultipath()) {
      throw HostFailure.permanent(
          "the volume is multipath, and multipathd doesn't run; install multipath-tools and start it (Red Hat: install device-mapper-multipath, and run 'mpathconf --enable --with_multipathd y')");
    }
    if (!format.isEmpty()
        && host.run(TIMEOUT, List.of("env", "mkfs." + format, "-V")).exitCode() != 0) {
      throw HostFailure.permanent(
          "mkfs."
              + format
              + " can't be run; install "
              + (format.equals("xfs") ? "xfsprogs" : "e2fsprogs"));
    }
  }

  /** Also for a single path, which multipathd may take. An administrator's own section stays. */
  void configureMultipath() throws IOException {
    Host.Result settings =
        host.runInNamespacesOf("multipathd", TIMEOUT, List.of("multipathd", "show", "config"));
    if (settings.exitCode() == 0 && !settings.output().contains("SANDRIFT")) {
      Path file =
          Files.createDirectories(root.resolve("etc/multipath/conf.d")).resolve("sandrift.conf");
      if (Files.notExists(file)) {
        DurableFiles.replace(file, MULTIPATH.getBytes(StandardCharsets.UTF_8));
      }
      host.runInNamespacesOf("multipathd", TIMEOUT, List.of("multipathd", "reconfigure"))
          .require("have multipathd read " + file);
    }
  }
}
