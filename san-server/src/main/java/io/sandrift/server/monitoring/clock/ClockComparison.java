package io.sandrift.server.monitoring.clock;

import io.sandrift.load.task.CheckedClock;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * Detects a wrong wall clock on this server, by comparing it with the other servers' clocks and
 * with its own earlier readings. It gives the earliest and latest plausible time, so that a wrong
 * clock doesn't expire data early. Does no I/O; safe for all threads.
 *
 * <p>Each clock is represented by its offset ({@code lead}) from this machine's uptime, which
 * nobody can set. A clock that runs normally keeps its offset, so a new offset means a jump. The
 * clock from before a jump is remembered and keeps running: after a jump of 30 days, a volume with
 * an hour left in the trash still has that hour.
 */
public final class ClockComparison implements CheckedClock {

  /** Clocks that differ by less agree. */
  public static final Duration TOLERANCE = Duration.ofSeconds(30);

  /**
   * The longest time for which a clock is distrusted after a jump, and the longest downtime that is
   * assumed for a machine.
   */
  private static final long DAY = Duration.ofDays(1).toMillis();

  private static final int MAX_JUMPS = 16;

  /**
   * @param isSteady whether that clock is free of recent jumps
   */
  record Answer(long millis, boolean isSteady) {}

  /**
   * Another server's clock, or this server's before a jump. Times are in milliseconds.
   *
   * @param at the uptime when it was last read
   * @param mayBeDowntime whether the machine was off for an unknown time, which may be the jump
   */
  record Reading(String server, long lead, long at, boolean mayBeDowntime) {
    Reading shifted(long millis) {
      return new Reading(server, lead - millis, at + millis, mayBeDowntime);
    }
  }

  /** The state that is saved across restarts. */
  record Saved(
      int format, String boot, long uptime, long lead, List<Reading> former, List<Reading> others) {
    static final int FORMAT = 1;
  }

  private final String self;
  private final String boot;
  private final InstantSource clock;
  private final LongSupplier uptimeMillis;
  private final long memoryMillis;

  /** The oldest first. */
  private final List<Reading> former = new ArrayList<>();

  private final List<Reading> others = new ArrayList<>();
  private long lead;
  private boolean isCompared;

  /**
   * @param boot identifies the machine's boot; empty if that is unknown
   * @param memory how long a clock that can't be read any more still counts; a day at least
   */
  ClockComparison(
      String self, String boot, InstantSource clock, LongSupplier uptimeMillis, Duration memory) {
    this.self = self;
    this.boot = boot;
    this.clock = clock;
    this.uptimeMillis = uptimeMillis;
    this.memoryMillis = Math.max(DAY, memory.toMillis());
    this.lead = clock.millis() - uptimeMillis.getAsLong();
  }

  /** Continues where the last process ended. Across a boot, no time is known to have passed. */
  synchronized void resume(Saved saved) {
    long uptime = uptimeMillis.getAsLong();
    boolean isNewBoot = boot.isEmpty() || !boot.equals(saved.boot()) || uptime < saved.uptime();
    long shift = isNewBoot ? uptime - saved.uptime() : 0;
    saved.former().forEach(reading -> former.add(reading.shifted(shift)));
    saved.others().forEach(reading -> others.add(reading.shifted(shift)));
    lead = saved.lead() - shift;
    readClock(isNewBoot);
  }

  synchronized Saved saved() {
    readClock(false);
    return new Saved(
        Saved.FORMAT, boot, uptimeMillis.getAsLong(), lead, List.copyOf(former), contradicting());
  }

  synchronized Answer answer() {
    return new Answer(readClock(false), jumps().isEmpty());
  }

  /**
   * Takes the other servers' answers. A server that contradicted this one and is silent now still
   * counts, unless a steady clock confirms this one.
   *
   * @param asked how many other servers run
   * @param at the uptime when they were asked
   */
  synchronized void compare(int asked, Map<String, Answer> answers, long at) {
    readClock(false);
    others.removeIf(other -> answers.containsKey(other.server()) || agrees(other.lead()));
    answers.forEach(
        (server, answer) -> others.add(new Reading(server, answer.millis() - at, at, false)));
    if (!isOutvoted()
        && answers.values().stream().anyMatch(its -> its.isSteady() && agrees(its.millis() - at))) {
      former.clear();
      others.removeIf(other -> !answers.containsKey(other.server()));
    }
    isCompared |= asked == 0 || !answers.isEmpty();
  }

  @Override
  public Instant instant() {
    return clock.instant();
  }

  @Override
  public synchronized Instant earliest() {
    long now = readClock(false);
    return Instant.ofEpochMilli(isCompared ? now + differences().min().orElseThrow() : 0);
  }

  @Override
  public synchronized Instant latest() {
    return Instant.ofEpochMilli(readClock(false) + differences().max().orElseThrow());
  }

  @Override
  public synchronized Optional<String> doubt() {
    return isCompared
        ? trouble()
        : Optional.of("server " + self + " hasn't compared its clock with another server's yet");
  }

  synchronized boolean isCompared() {
    return isCompared;
  }

  /** What is wrong with this server's clock, if anything is. */
  public synchronized Optional<String> trouble() {
    readClock(false);
    if (isOutvoted()) {
      List<Reading> against = contradicting();
      Reading first = against.stream().min(Comparator.comparing(Reading::server)).orElseThrow();
      return Optional.of(
          "the clock of server %s is %s that of server %s"
              .formatted(self, difference(lead - first.lead()), first.server()));
    }
    long uptime = uptimeMillis.getAsLong();
    return jumps().stream()
        .filter(before -> uptime - before.at() < Math.min(DAY, Math.abs(lead - before.lead())))
        .findFirst()
        .map(
            before ->
                "the clock of server %s has jumped: it is %s its earlier time%s"
                    .formatted(
                        self,
                        difference(lead - before.lead()),
                        before.mayBeDowntime() && lead > before.lead()
                            ? ", unless the machine was off for that long"
                            : ""));
  }

  /** Such as {@code 30 days ahead of}, or {@code 5 min behind}. */
  public static String difference(long aheadMillis) {
    return Words.rounded(Duration.ofMillis(aheadMillis).abs())
        + (aheadMillis > 0 ? " ahead of" : " behind");
  }

  /** Reads the clock, and notes a jump. A jump back to a former clock undoes those since. */
  private long readClock(boolean isNewBoot) {
    long before = uptimeMillis.getAsLong();
    long now = clock.millis();
    long uptime = uptimeMillis.getAsLong();
    if (uptime - before > TOLERANCE.toMillis() / 2) {
      // This process was paused between the readings.
      return readClock(isNewBoot);
    }
    long was = lead;
    lead = now - uptime;
    if (!agrees(was)) {
      if (former.size() == MAX_JUMPS) {
        former.remove(MAX_JUMPS - 1);
      }
      former.add(new Reading(self, was, uptime, isNewBoot));
      long kept = former.stream().takeWhile(reading -> !agrees(reading.lead())).count();
      former.subList((int) kept, former.size()).clear();
    }
    former.removeIf(reading -> uptime - reading.at() > memoryMillis);
    others.removeIf(reading -> uptime - reading.at() > memoryMillis);
    return now;
  }

  /**
   * How far each plausible clock is ahead of this one: this clock itself, its values before jumps,
   * and the median of all servers.
   */
  private LongStream differences() {
    long[] all =
        LongStream.concat(LongStream.of(lead), others.stream().mapToLong(Reading::lead))
            .sorted()
            .toArray();
    return LongStream.concat(
            LongStream.of(lead, all[(all.length - 1) / 2], all[all.length / 2]),
            former.stream().mapToLong(Reading::lead))
        .map(other -> agrees(other) ? 0 : other - lead);
  }

  private List<Reading> jumps() {
    return former.stream()
        .filter(was -> !was.mayBeDowntime() || lead < was.lead() || lead - was.lead() > DAY)
        .toList();
  }

  private boolean isOutvoted() {
    return 2 * contradicting().size() > others.size();
  }

  private List<Reading> contradicting() {
    return others.stream().filter(other -> !agrees(other.lead())).toList();
  }

  private boolean agrees(long otherLead) {
    return Math.abs(lead - otherLead) < TOLERANCE.toMillis();
  }
}
