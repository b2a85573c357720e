package io.sandrift.deploy.linux;

import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Creates, mounts and grows the file systems on attached volumes. It formats a volume only if the
 * target reports that no block is allocated.
 */
public final class FileSystems {

  public static final Set<String> TYPES = Set.of("ext4", "xfs");

  private static final Duration PROGRAM_TIMEOUT = Duration.ofMinutes(10);
  private static final int NOTHING_FOUND = 2;
  private static final int ERRORS_LEFT = 4;

  /**
   * Fixed, so that a new image makes nothing that an old kernel can't mount. Linux 5.10 has these.
   */
  private static final String XFS_FEATURES =
      "crc=1,finobt=1,reflink=1,bigtime=1,inobtcount=1,rmapbt=0";

  /** Turn off what Linux 5.10 lacks. An older mkfs.xfs refuses those that it doesn't know. */
  private static final List<List<String>> NEWER_XFS_FEATURES =
      List.of(
          List.of("-i", "nrext64=0"),
          List.of("-i", "exchange=0"),
          List.of("-n", "parent=0"),
          List.of("-m", "metadir=0"));

  /** mkfs.ext4 and resize2fs leave out a last group of blocks that is smaller than this. */
  private static final long UNUSABLE_END_BYTES = 4 << 20;

  private static final String IF_FULL =
      "if 'sandrift cluster capacity' shows no free space, delete volumes or snapshots, or add space";

  /**
   * What to do after a refusal, in the terms of the caller's users.
   *
   * @param ifUnrecognised the volume has data, but no file system
   * @param ifOtherType it has another file system, or partitions
   * @param ifNotMounted the kernel refuses the mount
   * @param ifJournalWaits it does so for a read-only disk
   */
  public record Advice(
      String ifUnrecognised, String ifOtherType, String ifNotMounted, String ifJournalWaits) {}

  /**
   * How to mount.
   *
   * @param type empty to accept the one that exists
   */
  public record Wish(String type, List<String> flags, boolean isReadOnly) {

    /** One entry may hold several flags, such as {@code ro,noload}. */
    boolean hasFlag(String flag) {
      return List.of(String.join(",", flags).split(",")).contains(flag);
    }
  }

  private final Host host;
  private final String marks;
  private final Advice advice;

  /**
   * @param marks a persistent directory for the marker files of unfinished mkfs runs
   */
  public FileSystems(Host host, String marks, Advice advice) {
    this.host = host;
    this.marks = marks;
    this.advice = advice;
  }

  /** Mounts a disk's file system, after making it if the disk is blank. */
  public void mount(HostDisks.Disk disk, Login login, String secret, Wish wish, String point) {
    boolean isReadOnly = wish.isReadOnly() || login.readOnly();
    String type = isBeingFormatted(disk) ? "" : probe(disk);
    if (type.isEmpty()) {
      type = wish.type().isEmpty() ? "ext4" : wish.type();
      if (!isBeingFormatted(disk)) {
        requireBlank(login, secret, isReadOnly);
      }
      format(disk, type);
    } else if (!TYPES.contains(type) || !(wish.type().isEmpty() || wish.type().equals(type))) {
      throw HostFailure.permanent(
          "the volume holds '" + type + "', and is never formatted anew; " + advice.ifOtherType());
    } else if (type.equals("ext4") && !isReadOnly && !wish.hasFlag("ro")) {
      check(disk);
    }
    List<String> options = new ArrayList<>(wish.flags());
    // On a read-only disk, the kernel refuses a file system whose journal has changes.
    options.add(isReadOnly ? "ro" : "defaults");
    if (type.equals("xfs")) {
      // A clone has its origin's UUID.
      options.add("nouuid");
    }
    forget(disk.key());
    host.run("mkdir", "-p", "--", point);
    host.run(
            PROGRAM_TIMEOUT,
            List.of("mount", "-t", type, "-o", String.join(",", options), "--", disk.path(), point))
        .require(
            "mount " + disk.target(),
            advice.ifNotMounted()
                + "; "
                + (isReadOnly
                    ? "a copy of a mounted volume must replay its journal: "
                        + advice.ifJournalWaits()
                    : IF_FULL));
  }

  /**
   * Makes the repairs that are safe without a person; a clean file system isn't scanned. If e2fsck
   * can't work, as with features that are newer than it, the kernel decides.
   */
  private void check(HostDisks.Disk disk) {
    Host.Result checked = host.run(PROGRAM_TIMEOUT, List.of("e2fsck", "-p", disk.path()));
    if (checked.exitCode() == ERRORS_LEFT) {
      throw HostFailure.permanent(
          "the file system of %s has errors that need a person; take a snapshot, and run 'e2fsck %s' on this node: %s"
              .formatted(
                  disk.target(), disk.path(), Words.shortened(checked.output().strip(), 300)));
    }
  }

  /** Grows a mounted file system to its disk's size. */
  public void grow(HostDisks.Disk disk, Mounts.Mount mount) {
    if (mount.isReadOnly()) {
      return;
    }
    boolean isXfs = mount.type().equals("xfs");
    Host.Result grown =
        host.run(
            PROGRAM_TIMEOUT,
            isXfs ? List.of("xfs_growfs", "-d", mount.point()) : List.of("resize2fs", disk.path()));
    // resize2fs refuses features that are newer than it, even if it has nothing to do.
    if (grown.exitCode() != 0 && (isXfs || !ext4FillsItsDisk(disk))) {
      grown.require("grow the file system of " + disk.target(), IF_FULL);
    }
  }

  private boolean ext4FillsItsDisk(HostDisks.Disk disk) {
    String superblock =
        host.run(PROGRAM_TIMEOUT, List.of("dumpe2fs", "-f", "-h", disk.path())).output();
    long bytes = field(superblock, "Block count") * field(superblock, "Block size");
    return host.read("/sys/class/block/" + disk.device() + "/size")
        .filter(sectors -> Long.parseLong(sectors) * 512 - bytes < UNUSABLE_END_BYTES)
        .isPresent();
  }

  /** Returns 0 if it is missing. */
  private static long field(String superblock, String name) {
    Matcher line = Pattern.compile("(?m)^" + name + ":\\s+(\\d+)$").matcher(superblock);
    return line.find() ? Long.parseLong(line.group(1)) : 0;
  }

  /**
   * Makes a disk blank again if its mkfs was interrupted. The next attachment couldn't tell that
   * from a workload's data.
   */
  public void undoInterruptedFormat(HostDisks.Disk disk) {
    if (isBeingFormatted(disk)) {
      host.run(PROGRAM_TIMEOUT, List.of("blkdiscard", disk.path()))
          .require("remove the unfinished file system of " + disk.target());
    }
  }

  /**
   * Durably removes the mark of an interrupted mkfs. Without {@code --data}, the sync of the Rust
   * coreutils would wait for all file systems.
   */
  public void forget(String key) {
    host.run("mkdir", "-p", "--", marks);
    host.run("rm", "-rf", "--", marks + "/" + key);
    host.run("sync", "--data", "--", marks);
  }

  /**
   * Returns the type of the disk's contents; empty if none is recognised, or the disk can't be
   * read.
   */
  public String probe(HostDisks.Disk disk) {
    Host.Result found =
        host.run(
            PROGRAM_TIMEOUT,
            List.of(
                "blkid",
                "--probe",
                "--output",
                "value",
                "--match-tag",
                "TYPE",
                "--match-tag",
                "PTTYPE",
                disk.path()));
    return found.exitCode() == NOTHING_FOUND
        ? ""
        : found.require("probe " + disk.target()).lines().findFirst().orElse("");
  }

  private void requireBlank(Login login, String secret, boolean isReadOnly) {
    if (!TargetQueries.isBlank(login, secret)) {
      throw HostFailure.permanent(
          "the volume has data, but no file system is recognised, so it isn't formatted; "
              + advice.ifUnrecognised());
    }
    if (isReadOnly) {
      throw HostFailure.permanent(
          "the volume is blank and read-only; mount it for writing once, or fill it from a snapshot");
    }
  }

  /**
   * Runs mkfs. A marker file lets the same attachment repeat an interrupted run. The marker is
   * removed durably before the first mount, so it never allows formatting over a workload's data.
   */
  private void format(HostDisks.Disk disk, String type) {
    String directory = marks + "/" + disk.key();
    host.run("mkdir", "-p", "--", directory + "/" + ShortHash.of(disk.initiator()));
    host.run("sync", "--data", "--", directory, marks);
    List<String> command = type.equals("xfs") ? mkfsXfs() : mkfsExt4();
    command.add(disk.path());
    host.run(PROGRAM_TIMEOUT, command).require("format " + disk.target(), IF_FULL);
  }

  private List<String> mkfsXfs() {
    List<String> command =
        new ArrayList<>(List.of("mkfs.xfs", "-q", "-f", "-K", "-m", XFS_FEATURES));
    for (List<String> option : NEWER_XFS_FEATURES) {
      // It checks the option before it reaches -V, and touches no disk.
      if (host.run(PROGRAM_TIMEOUT, List.of("mkfs.xfs", option.get(0), option.get(1), "-V"))
              .exitCode()
          == 0) {
        command.addAll(option);
      }
    }
    return command;
  }

  /** e2fsprogs 1.47 turns on orphan_file, which the e2fsck and resize2fs of older hosts refuse. */
  private List<String> mkfsExt4() {
    List<String> command =
        new ArrayList<>(List.of("mkfs.ext4", "-q", "-F", "-m", "0", "-E", "nodiscard"));
    String version = host.run(PROGRAM_TIMEOUT, List.of("mkfs.ext4", "-V")).errors();
    if (!version.matches("(?s)mke2fs 1\\.4[0-6]\\b.*")) {
      command.addAll(List.of("-O", "^orphan_file"));
    }
    return command;
  }

  private boolean isBeingFormatted(HostDisks.Disk disk) {
    return host.list(marks + "/" + disk.key()).contains(ShortHash.of(disk.initiator()));
  }
}
