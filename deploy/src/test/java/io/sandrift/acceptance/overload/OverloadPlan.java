package io.sandrift.acceptance.overload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/**
 * What a seed does to a cluster. The trigger is the time in which all of its troubles happen. Pure.
 *
 * @param usualCores each server's processor quota before and after the trigger
 * @param triggerCores the quotas during the trigger, by server
 * @param partitions of each volume that has a host all the time
 * @param areHostsBusy whether these hosts send as much as they can during the trigger
 * @param logins how many further hosts log in at once, each to its own volume
 * @param victim the number of the server that is paused alone or killed, if any is
 * @param pause how long each pause lasts
 * @param pauseCount how many pauses there are, {@link #PAUSE_PERIOD} apart
 */
record OverloadPlan(
    double usualCores,
    List<Double> triggerCores,
    List<Integer> partitions,
    boolean areHostsBusy,
    int logins,
    boolean hasBackup,
    Rebuild rebuild,
    Paused paused,
    int victim,
    Duration pause,
    int pauseCount) {

  static final int SERVERS = 3;
  static final Duration TRIGGER = Duration.ofSeconds(25);
  static final Duration PAUSE_PERIOD = Duration.ofSeconds(8);

  /** Which servers pause. */
  enum Paused {
    NONE,
    VICTIM,
    ALL
  }

  /** What follows the kill of the victim. */
  enum Rebuild {
    /** No server is killed. */
    NONE,
    /** It starts again, and its copies are resynced. */
    RESTART,
    /** It is removed, and its copies are rebuilt on the other servers. */
    REMOVAL
  }

  static OverloadPlan draw(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    double usual = oneOf(random, List.of(0.25, 0.25, 0.4, 0.6));
    double low = oneOf(random, List.of(0.04, 0.08, 0.15, usual, usual));
    List<Double> cores = new ArrayList<>(Collections.nCopies(SERVERS, low));
    if (random.nextInt(3) == 0) {
      Collections.fill(cores, usual);
      cores.set(random.nextInt(SERVERS), low);
    }
    int large = random.nextInt(3);
    List<Integer> partitions =
        IntStream.range(0, random.nextInt(2, 11))
            .mapToObj(i -> oneOf(random, i < large ? List.of(256, 1024, 1024) : List.of(4, 16, 64)))
            .toList();
    Rebuild rebuild =
        random.nextInt(4) == 0
            ? oneOf(random, List.of(Rebuild.RESTART, Rebuild.REMOVAL))
            : Rebuild.NONE;
    Paused paused = oneOf(random, List.of(Paused.values()));
    return new OverloadPlan(
        usual,
        List.copyOf(cores),
        partitions,
        random.nextBoolean(),
        oneOf(random, List.of(0, 0, 0, 0, 30, 80, 200)),
        random.nextInt(3) == 0,
        rebuild,
        paused == Paused.VICTIM && rebuild != Rebuild.NONE ? Paused.NONE : paused,
        random.nextInt(1, SERVERS + 1),
        Duration.ofMillis(500L * random.nextInt(2, 9)),
        random.nextInt(1, 4));
  }

  private static <T> T oneOf(SplittableRandom random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** The server that really fails, so that the others are right to drop its copies. */
  OptionalInt harmedServer() {
    return paused == Paused.VICTIM || rebuild != Rebuild.NONE
        ? OptionalInt.of(victim)
        : OptionalInt.empty();
  }

  @Override
  public String toString() {
    StringJoiner words = new StringJoiner("; ");
    words.add("cores " + usualCores + ", in the trigger " + triggerCores);
    words.add("partitions " + partitions).add(areHostsBusy ? "busy hosts" : "light hosts");
    if (logins > 0) {
      words.add(logins + " logins at once");
    }
    if (hasBackup) {
      words.add("a backup");
    }
    if (rebuild != Rebuild.NONE) {
      words.add(
          "server-%d is killed and %s"
              .formatted(victim, rebuild == Rebuild.RESTART ? "restarted" : "removed"));
    }
    if (paused != Paused.NONE) {
      words.add(
          "%d x %d ms pause of %s"
              .formatted(
                  pauseCount,
                  pause.toMillis(),
                  paused == Paused.ALL ? "all servers" : "server-" + victim));
    }
    return words.toString();
  }
}
