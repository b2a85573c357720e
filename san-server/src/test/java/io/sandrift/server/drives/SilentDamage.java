package io.sandrift.server.drives;

import static io.sandrift.server.drives.DriveFile.PAGE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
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
  private Checksums checksums;

  SilentDamage(SimulatedSite site, Machine damaged, Random random) {
    this.site = site;
    this.damaged = damaged;
    this.random = random;
    this.checksums = FaultMix.pick(random, List.of(Checksums.values()));
  }

  boolean keepsChecksums() {
    return checksums == Checksums.KEPT;
  }

  /**
   * Cuts the power of those machines, after the kernels have written everything back. A copy that
   * was clean reports no loss, so a copy that wasn't can't replace its blocks without checksums.
   * The checksums are kept then.
   */
  void cutPower(List<Machine> machines) {
    synchronized (site) {
      for (Machine machine : machines) {
        change(machine, "extents-", SilentDamage::writeBack);
        change(machine, "sums-", SilentDamage::writeBack);
      }
      Optional<ServerProcess> server = damaged.running();
      machines.forEach(machine -> site.met(machine, Fault.POWER_CUT, machine.id.value()));
      if (server.map(ServerProcess::hasCleanCopy).orElse(true)) {
        checksums = Checksums.KEPT;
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
      if (ExpectedData.hasWrite(read(file, page)) && random.nextInt(8) == 0) {
        flip(file, page, random.nextInt(PAGE), 1 + random.nextInt(255));
      }
    }
  }

  /** Inverts some bits of one byte on the drive. */
  static void flip(DriveFile file, long page, int index, int bits) {
    byte[] bytes = read(file, page);
    bytes[index] ^= (byte) bits;
    write(file, page, bytes);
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
