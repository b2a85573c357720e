package io.sandrift.server.drives;

import io.sandrift.server.drives.Host.Command;
import io.sandrift.server.drives.Host.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Randomly selects a few kinds of commands and faults for one round of a test, and generates them.
 * With all kinds at once, large writes would hide what small ones have lost, and crashes would
 * leave no time for other faults.
 */
final class FaultMix {
  private static final int BLOCK = DriveFile.PAGE / ExpectedData.SECTOR;
  private static final int UNIT = Host.UNIT / ExpectedData.SECTOR;
  private static final List<String> FILES =
      List.of(".*", ".*", ".*", "extents.*", "write-log", "(sums|marks).*", "ledger.*");

  /**
   * Damage to both a block and its checksum may pass for good data; docs/explanations/checksums.md
   * says so.
   */
  private static final List<String> ROTTING_FILES =
      List.of("extents.*|write-log", "sums.*|write-log", "marks.*|write-log", "ledger.*");

  private final Random random;
  private final List<Fault> faults;
  private final String rotting;
  private final int longestSeries;
  private final List<Kind> kinds;
  private final List<Integer> lengths;
  private final int hotSectors;
  private final boolean isCached;

  /**
   * @param allowed the faults to draw from
   * @param rot the same number for all rounds of a scenario
   */
  FaultMix(Random random, List<Fault> allowed, int rot, boolean mayCache) {
    this.random = random;
    rotting = ROTTING_FILES.get(Math.floorMod(rot, ROTTING_FILES.size()));
    faults = new ArrayList<>(allowed);
    Collections.shuffle(faults, random);
    faults.subList(1 + random.nextInt(4), faults.size()).clear();
    if (random.nextBoolean()) {
      faults.add(Fault.POWER_CUT);
    }
    if (allowed.contains(Fault.ROT)) {
      faults.add(
          pick(
              random,
              List.of(
                  Fault.ROT,
                  Fault.ROT,
                  Fault.UNREADABLE,
                  Fault.BAD_SECTOR,
                  Fault.DROPS_A_WRITE,
                  Fault.MISDIRECTS_A_WRITE)));
    }
    longestSeries = pick(random, List.of(1, 3, 12));

    kinds = some(random, List.of(Kind.values()));
    lengths = some(random, List.of(1, 3, 4 * BLOCK, 16 * BLOCK, 40 * BLOCK, UNIT));
    if (random.nextInt(3) == 0) { // only what the write log takes
      kinds.retainAll(List.of(Kind.READ));
      lengths.clear();
    }
    kinds.addAll(List.of(Kind.WRITE, Kind.WRITE));
    lengths.addAll(List.of(BLOCK, BLOCK));
    hotSectors = Host.SECTORS >> random.nextInt(4);
    isCached = mayCache && random.nextInt(3) > 0;
  }

  /** Has a host send a flush, or up to four commands at once. */
  void drive(Host host) {
    if (isCached && random.nextInt(6) == 0) {
      host.flush();
      return;
    }
    List<Command> commands = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      Kind kind = pick(random, kinds);
      int sectors = kind == Kind.COMPARE_AND_WRITE ? 1 : pick(random, lengths);
      int alignment = sectors % BLOCK != 0 ? 1 : sectors == UNIT ? UNIT : BLOCK;
      int first = random.nextInt(hotSectors - sectors + 1) / alignment * alignment;
      Command next = new Command(kind, first, sectors, !isCached || random.nextInt(3) == 0);
      if (commands.stream().noneMatch(next::overlaps)) {
        commands.add(next);
      }
    }
    host.run(commands);
  }

  Fault fault() {
    return pick(random, faults);
  }

  /** Traps, of which all but the first mostly spring during the recovery from the one before. */
  Supplier<Drive.Trap> series(boolean mayDestroy) {
    Random its = new Random(random.nextLong());
    AtomicInteger left = new AtomicInteger(1 + random.nextInt(longestSeries));
    return () -> {
      Fault fault = pick(its, faults);
      return left.getAndDecrement() > 0
          ? trap(fault.destroys() && !mayDestroy ? Fault.FAILS_ONCE : fault, its)
          : null;
    };
  }

  private Drive.Trap trap(Fault wanted, Random its) {
    Fault fault = wanted.leavesOtherData() && rotting.startsWith("sums") ? Fault.ROT : wanted;
    String files =
        pick(
            its,
            switch (fault) {
              case FAILS_FOR_A_WHILE -> List.of(".*", "extents.*");
              case BAD_SECTOR ->
                  rotting.startsWith("sums")
                      ? List.of("write-log")
                      : List.of("extents.*", "extents.*", "write-log");
              case SECTORS_FAIL -> List.of("extents.*", "extents.*", "extents.*", "write-log");
              case UNREADABLE -> List.of("extents.*", "write-log", "run|marks.*");
              case ROT -> List.of(rotting);
              case DROPS_A_WRITE, MISDIRECTS_A_WRITE -> List.of("extents.*");
              default -> FILES;
            });
    int accesses = its.nextInt(files.equals(".*") ? 40 : fault.needsDrive() ? 2 : 6);
    return new Drive.Trap(fault, Pattern.compile(files).asMatchPredicate(), accesses);
  }

  static <T> T pick(Random random, List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  static <T> List<T> some(Random random, List<T> all) {
    List<T> some = new ArrayList<>(all);
    some.removeIf(each -> random.nextInt(5) < 3);
    return some;
  }
}
