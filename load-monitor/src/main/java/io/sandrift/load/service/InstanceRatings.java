package io.sandrift.load.service;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.PressureFormula;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Rates how fit each server instance on one machine (node) is to take clients, and computes the
 * node's load, from the status messages that the instances send. It also keeps the node's list of
 * intakes, the servers that take each service's new clients. The caller passes the time with each
 * call. Safe for all threads.
 *
 * <p>In these formulas, pressure is an instance's normalised load, and its knee is its capacity in
 * commands in flight.
 *
 * <pre>
 *   rating    = max(0, 1 − pressure) × a factor for the status:
 *               SERVING 1, IMPAIRED 0.25, all others 0
 *   node load = mean pressure of the instances, each weighted with its knee
 * </pre>
 *
 * <p>The weights make nodes comparable: an instance with ten times the capacity counts ten times as
 * much. An instance whose messages have stopped is left out, and forgotten.
 *
 * <p>The list has each intake as it was announced to the instances. When an instance hands the
 * intake role over within the node, or takes it over for the node, it first sends a claim, which
 * enters the next intake here. Only then does it announce that intake. Each change has the next
 * epoch number:
 *
 * <pre>
 *   announced n ──claim of n + 1──▶ entered n + 1 ──the instances report it───▶ announced n + 1
 *        ▲                              │
 *        └──────not announced in time───┘
 * </pre>
 *
 * <p>The first claim of an epoch wins; later claims get the same result.
 */
public final class InstanceRatings {

  /** Timeout after which a silent instance is considered stopped. */
  public static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(10);

  /** The most instances on one machine; further instances are refused. */
  public static final int MAX_INSTANCES = 64;

  /** Lifetime of an entry that has not been announced. */
  static final Duration ANNOUNCED_WITHIN = Duration.ofSeconds(5);

  private static final Duration CLAIM_RETENTION = Duration.ofMinutes(1);

  private static final double IMPAIRED_SHARE = 0.25;

  private final String node;
  private final PressureFormula formula;

  /** Guarded by this. */
  private final Map<ServerId, LastMessage> instances = new HashMap<>();

  /** The entered intakes, which may not be announced yet, by service. Guarded by this. */
  private final Map<String, ClaimedIntake> entered = new TreeMap<>();

  private record LastMessage(ServiceMessage message, Instant at) {}

  private record ClaimedIntake(NodeIntake intake, Instant at) {}

  public InstanceRatings(String node, PressureFormula formula) {
    this.node = NodeReport.requireName(node);
    this.formula = formula;
  }

  /**
   * Records a message.
   *
   * @return false if there are too many instances already
   */
  public synchronized boolean heard(ServiceMessage message, Instant now) {
    forgetSilent(now);
    if (!instances.containsKey(message.instance()) && instances.size() >= MAX_INSTANCES) {
      return false;
    }
    instances.put(message.instance(), new LastMessage(message, now));
    IntakeClaim claim = message.claim();
    if (claim != null) {
      enter(claim, now);
    }
    return true;
  }

  private void enter(IntakeClaim claim, Instant now) {
    NodeIntake known = intakes(now).get(claim.service());
    if (known != null && known.epoch() >= claim.epoch()) {
      return;
    }
    entered.values().removeIf(each -> each.at().plus(CLAIM_RETENTION).isBefore(now));
    ClaimedIntake late = entered.get(claim.service());
    ServerId failed =
        late != null && late.intake().epoch() == claim.epoch() ? late.intake().intake() : null;
    ServerId next = pick(claim, failed, now);
    if (next != null) {
      entered.put(
          claim.service(),
          new ClaimedIntake(new NodeIntake(claim.service(), next, claim.epoch()), now));
    }
  }

  /**
   * Returns the wanted instance if it is serving, and otherwise the best rated instance.
   *
   * @param failed an instance that was entered before but never announced; chosen only if there is
   *     no other
   */
  private @Nullable ServerId pick(IntakeClaim claim, @Nullable ServerId failed, Instant now) {
    List<ServerId> fit = new ArrayList<>();
    for (InstanceRating each : ratings(now)) {
      boolean isServing =
          each.status() == OperationalStatus.SERVING || each.status() == OperationalStatus.IMPAIRED;
      boolean isOfService = each.services().isEmpty() || each.services().contains(claim.service());
      if (isServing && isOfService && !each.instance().equals(claim.previous())) {
        fit.add(each.instance());
      }
    }
    if (fit.size() > 1) {
      fit.removeIf(each -> each.equals(failed));
    }
    ServerId wanted = claim.wanted();
    if (wanted != null && fit.contains(wanted)) {
      return wanted;
    }
    return fit.isEmpty() ? null : fit.get(0);
  }

  /** Returns the node's list: the announced intakes, and any that were entered later. */
  private Map<String, NodeIntake> intakes(Instant now) {
    Map<String, NodeIntake> list = new TreeMap<>();
    for (LastMessage heard : instances.values()) {
      heard
          .message()
          .intakes()
          .forEach(each -> list.merge(each.service(), each, InstanceRatings::later));
    }
    entered
        .values()
        .forEach(
            each -> {
              if (!each.at().plus(ANNOUNCED_WITHIN).isBefore(now)) {
                list.merge(each.intake().service(), each.intake(), InstanceRatings::later);
              }
            });
    return list;
  }

  /**
   * Returns the intake with the higher epoch. On a tie, the first argument, which is the announced
   * intake, wins.
   */
  private static NodeIntake later(NodeIntake one, NodeIntake other) {
    return other.epoch() > one.epoch() ? other : one;
  }

  /** The node as it is now. */
  public synchronized NodeReport report(Instant now) {
    List<InstanceRating> ratings = ratings(now);
    MeanPressure load = new MeanPressure();
    for (InstanceRating each : ratings) {
      LastMessage heard = Objects.requireNonNull(instances.get(each.instance()));
      load.add(each.pressure(), heard.message().sample().knee());
    }
    return new NodeReport(node, now, load.value(), ratings, List.copyOf(intakes(now).values()));
  }

  /** Returns the instances that are still reporting, the best first. */
  private List<InstanceRating> ratings(Instant now) {
    forgetSilent(now);
    List<InstanceRating> ratings = new ArrayList<>();
    for (LastMessage heard : instances.values()) {
      ServiceMessage message = heard.message();
      double pressure = formula.of(message.sample()).value();
      ratings.add(
          new InstanceRating(
              message.instance(),
              message.status(),
              message.services(),
              pressure,
              rating(message.status(), pressure)));
    }
    ratings.sort(
        Comparator.comparingDouble(InstanceRating::rating)
            .reversed()
            .thenComparing(InstanceRating::instance));
    return ratings;
  }

  private static double rating(OperationalStatus status, double pressure) {
    double share =
        switch (status) {
          case SERVING -> 1;
          case IMPAIRED -> IMPAIRED_SHARE;
          case STARTING, DRAINING, STOPPING -> 0;
        };
    return share * Math.max(0, 1 - pressure);
  }

  private void forgetSilent(Instant now) {
    instances.values().removeIf(heard -> heard.at().plus(SILENCE_TIMEOUT).isBefore(now));
  }
}
