package io.sandrift.load.pressure;

import io.sandrift.load.link.Link;
import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Impairment;
import io.sandrift.load.sample.Sample;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether one server performs worse than the other servers, and remembers the finding.
 * Confined to one thread.
 *
 * <p>Waiting alone is no impairment, because a healthy server under too much load makes clients
 * wait too. A server is impaired if its clients wait under a load that a typical server handles
 * well. Slow disks are left to the planner (the component that rebalances data), which can tell a
 * slow disk from a busy one.
 *
 * <p>The waiting ends when the clients leave, but its cause doesn't. So the finding stays until the
 * server handles the same load without waits, or until it expires. A finding that recurs is kept
 * longer.
 */
public final class ImpairmentDetector {

  /** Windows in a row that must show an impairment, or its end. */
  public static final int WINDOWS = 5;

  /** A finding expires after this time, unless the server has shown sooner that it is well. */
  static final Duration MEMORY = Duration.ofMinutes(15);

  /** Each relapse doubles the time for which a finding is kept, up to this. */
  private static final Duration MAX_MEMORY = Duration.ofHours(2);

  /** A short burst of another program, or of the JIT compiler after a start, soon passes. */
  static final Duration FIRST_PROCESSOR_MEMORY = Duration.ofMinutes(1);

  /** A full link is slow if it carries less than this share of what it should. */
  private static final double SLOW_LINK = 0.6;

  /** A typical server handles its work well if its pressure is below this share of ours. */
  private static final double HEALTHY_PRESSURE_RATIO = 0.25;

  /** Work counts as equal down to this share, and as more from its inverse on. */
  private static final double SAME_WORK = 0.75;

  private static final double NEARLY = 0.95;

  private final PressureFormula formula;
  private final double linkBytesPerSecond;
  private final FullLinkDetector fullLinks;

  private @Nullable Bottleneck suspected;
  private int windows;
  private int goodWindows;
  private @Nullable Impairment found;

  /** The work that the server did while it was impaired. */
  private double work;

  private Instant expires = Instant.EPOCH;
  private Duration memory = Duration.ZERO;
  private @Nullable Bottleneck ended;

  /** Whether the finding came back soon after it had ended. */
  private boolean isRelapse;

  /**
   * @param linkBytesPerSecond what the administrator says the link carries; 0 if nothing was said
   */
  public ImpairmentDetector(PressureFormula formula, double linkBytesPerSecond) {
    this.formula = formula;
    this.fullLinks = new FullLinkDetector(formula);
    this.linkBytesPerSecond = linkBytesPerSecond;
  }

  /** The current finding; null if the server is healthy. */
  public @Nullable Impairment current() {
    return found;
  }

  /**
   * Evaluates the server's next sample, and returns it with the current finding, and with whether
   * its link is full.
   */
  public Sample evaluate(Sample own, TypicalServer typical) {
    update(own, typical);
    double usualMillis = typical.pressure(Bottleneck.PROCESSOR) * PressureFormula.WORK_WAIT_MILLIS;
    Sample judged = own.with(own.knownWaits().with(found, usualMillis));
    Link link = own.link();
    if (link == null) {
      return judged;
    }
    boolean seemsSlow = suspected != null && PressureFormula.isWaitFor(link, suspected);
    return judged.with(link.withFull(fullLinks.isFull(own, link, seemsSlow)));
  }

  private void update(Sample own, TypicalServer typical) {
    Bottleneck shown = worst(own, typical);
    windows = shown != null && shown == suspected ? windows + 1 : 1;
    suspected = shown;
    Impairment before = found;
    goodWindows = before != null && isRefuted(before, own) ? goodWindows + 1 : 0;
    if (shown != null && (windows >= WINDOWS || (before != null && before.cause() == shown))) {
      confirm(shown, own, typical);
    } else if (before != null && (goodWindows >= WINDOWS || own.takenAt().isAfter(expires))) {
      found = null;
      ended = before.cause();
      expires = own.takenAt();
    }
  }

  private @Nullable Bottleneck worst(Sample own, TypicalServer typical) {
    Bottleneck worst = null;
    double highest = 1;
    for (Bottleneck cause : Bottleneck.values()) {
      double pressure = formula.measured(own, cause);
      if (cause != Bottleneck.DISK
          && pressure > highest
          && isWorseThanOthers(cause, own, typical)) {
        worst = cause;
        highest = pressure;
      }
    }
    return worst;
  }

  private boolean isWorseThanOthers(Bottleneck cause, Sample own, TypicalServer typical) {
    Link link = own.link();
    if (link != null
        && PressureFormula.isWaitFor(link, cause)
        && fullLinks.carriesItsSetSpeed(link)) {
      return false;
    }
    // A server also works for the sessions of others, so its link may carry more than theirs.
    // Unless its speed is known, a little more may be just what fills it.
    double sameTraffic = link != null && link.isSpeedSet() ? SAME_WORK : NEARLY;
    if (cause == Bottleneck.PEERS
        && typical.peerBytesPerSecond() < sameTraffic * TypicalServer.peerBytesPerSecond(own)) {
      return false;
    }
    if (cause == Bottleneck.LINK) {
      return work(cause, own) < SLOW_LINK * expectedWork(cause, typical);
    }
    double theirs = typical.pressure(cause);
    return typical.work() > 0
        && theirs < Math.min(1, HEALTHY_PRESSURE_RATIO * formula.measured(own, cause))
        && (cause == Bottleneck.ERRORS || typical.work() >= SAME_WORK * work(cause, own));
  }

  private void confirm(Bottleneck cause, Sample own, TypicalServer typical) {
    Impairment before = found;
    double pressure = formula.measured(own, cause);
    double now = work(cause, own);
    boolean isNew = before == null || before.cause() != cause;
    if (isNew) {
      isRelapse = cause == ended && own.takenAt().isBefore(expires.plus(MEMORY));
      memory = memoryFor(cause);
    }
    expires = own.takenAt().plus(memory);
    // While the last clients leave, the smoothed waits fade although nothing has improved.
    double pressureBefore = before == null || isNew ? 0 : before.pressure();
    if (pressure >= pressureBefore || now >= SAME_WORK * work) {
      work = pressure >= 2 * pressureBefore ? now : mean(now);
      double capacity =
          cause == Bottleneck.ERRORS ? 0 : Math.min(1, now / expectedWork(cause, typical));
      found = new Impairment(cause, pressure, capacity);
    }
  }

  private double mean(double now) {
    return work + 0.2 * (now - work);
  }

  private Duration memoryFor(Bottleneck cause) {

    if (isRelapse) {
      long doubled = Math.max(MEMORY.toSeconds(), 2 * memory.toSeconds());
      return Duration.ofSeconds(Math.min(MAX_MEMORY.toSeconds(), doubled));
    }
    return cause == Bottleneck.PROCESSOR ? FIRST_PROCESSOR_MEMORY : MEMORY;
  }

  private boolean isRefuted(Impairment finding, Sample own) {
    Bottleneck cause = finding.cause();
    double pressure = formula.measured(own, cause);
    if (cause == Bottleneck.ERRORS) {
      return pressure < HEALTHY_PRESSURE_RATIO
          && own.operationsPerSecond() >= KneeEstimate.MIN_OPERATIONS;
    }
    double now = work(cause, own);
    if (cause == Bottleneck.LINK && SLOW_LINK * now > work) {
      return true;
    }
    // Work just below a real limit causes no waits either, so a relapse needs more proof.
    return pressure < 1 && now >= (isRelapse ? work / SAME_WORK : NEARLY * work);
  }

  private double expectedWork(Bottleneck cause, TypicalServer typical) {
    return cause == Bottleneck.LINK
        ? Math.max(linkBytesPerSecond, typical.linkBytesPerSecond())
        : typical.work();
  }

  private static double work(Bottleneck cause, Sample sample) {
    return cause == Bottleneck.LINK
        ? TypicalServer.linkBytesPerSecond(sample)
        : TypicalServer.work(sample);
  }
}
