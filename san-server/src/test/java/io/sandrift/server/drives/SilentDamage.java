package io.sandrift.server.drives;

import static io.sandrift.server.drives.DriveFile.PAGE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Damages one machine's blocks during a power cut, and in some runs their checksums too. The drives
 * don't count that as destroyed data, so the checks excuse nothing: the other copies are sound.
 */
final class SilentDamage {
  /** The endings of the files of whole stripe units, and of snapshots' grains. */
  private static final List<String> POOLS = List.of((Host.UNIT >> 10) + "k-0", "64k-0");

  /** What becomes of the checksums of the machine that has the bad blocks. */
  private enum Checksums {
    KEPT,
    GARBLED,
    ZEROED
  }

  private final SimulatedSite site;
  private final Machine damaged;
  private final Random random;
  private final Checksums checksums;

  SilentDamage(SimulatedSite site, Machine damaged, Random random) {
    this.site = site;
    this.damaged = damaged;
    this.random = random;
    boolean othersSurviveAKill =
        site.holders().stream().allMatch(its -> its.showsMountId || its.equals(damaged));
    Checksums drawn = FaultMix.pick(random, List.of(Checksums.values()));
    this.checksums = othersSurviveAKill ? drawn : Checksums.KEPT;
  }

  boolean keepsChecksums() {
    return checksums == Checksums.KEPT;
  }

  /**
   * Ends all copies' servers, after the kernels have written everything back. A copy that may have
   * lost writes can't replace a block without a checksum, so the others then keep their power.
   */
  void stopAll() {
    synchronized (site) {
      for (Machine machine : site.holders()) {
        change(machine, "extents-", SilentDamage::writeBack);
        change(machine, "sums-", SilentDamage::writeBack);
      }
      for (Machine machine : site.holders()) {
        boolean losesPower = keepsChecksums() || machine.equals(damaged);
        site.met(machine, losesPower ? Fault.POWER_CUT : Fault.KILL, machine.id.value());
      }
    }
  }

  /** Damages the machine, which is off. */
  void strike() {
    change(damaged, "extents-", file -> rot(file, random));
    if (!keepsChecksums()) {
      change(damaged, "sums-", file -> overwrite(file, checksums, random));
    }
    site.story.tell("blocks of %s have rotted; its checksums are %s", damaged.id, checksums);
  }

  private static void change(Machine machine, String prefix, Consumer<DriveFile> change) {
    for (Drive drive : machine.drives) {
      for (String pool : POOLS) {
        drive.change(
            prefix + pool,
            file -> {
              if (file != null) {
                change.accept(file);
              }
            });
      }
    }
  }

  private static void rot(DriveFile file, Random random) {
    for (long page : pagesOf(file)) {
      byte[] bytes = read(file, page);
      if (ExpectedData.hasWrite(bytes) && random.nextInt(8) == 0) {
        bytes[random.nextInt(PAGE)] ^= (byte) (1 + random.nextInt(255));
        write(file, page, bytes);
      }
    }
  }

  private static void overwrite(DriveFile file, Checksums checksums, Random random) {
    for (long page : pagesOf(file)) {
      byte[] bytes = new byte[PAGE];
      if (checksums == Checksums.GARBLED) {
        random.nextBytes(bytes);
      }
      write(file, page, bytes);
    }
  }

  private static long[] pagesOf(DriveFile file) {
    return file.within(0, file.size()).filter(page -> !file.isHole(page)).toArray();
  }

  private static byte[] read(DriveFile file, long page) {
    byte[] bytes = new byte[PAGE];
    try {
      file.readFromDrive(ByteBuffer.wrap(bytes), page * PAGE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes;
  }

  private static void write(DriveFile file, long page, byte[] bytes) {
    try {
      file.write(ByteBuffer.wrap(bytes), page * PAGE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    writeBack(file);
    file.dropCleanPages(page * PAGE, PAGE);
  }

  private static void writeBack(DriveFile file) {
    file.sync(0, Long.MAX_VALUE, () -> true);
  }
}
