package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Impairment;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Derives from a {@link SystemLoad} what several policies need: which servers may be selected,
 * their relative capacities, and the assumed load of a new session. The result is cached, because a
 * thousand logins may be decided on the same view of the load.
 */
final class CandidateServers {

  /** Minimum load of an unknown session on an average server. */
  static final double MIN_SESSION_LOAD = 0.002;

  /** Maximum assumed ratio between two servers' capacities. */
  private static final double MAX_CAPACITY_RATIO = 16;

  private @Nullable SystemLoad of;
  private String service = "";
  private List<ServerLoad> admitting = List.of();
  private double meanKnee = 1;
  private double typical = MIN_SESSION_LOAD;
  private double meanSessions;

  /** Analyses a view, unless it is the view that was analysed last. */
  @SuppressWarnings("ReferenceEquality") // compares identity, which is much quicker than equals
  void analyze(SystemLoad load, String forService) {
    if (load == of && forService.equals(service)) {
      return;
    }
    of = load;
    service = forService;
    admitting = load.admitting(forService);
    double knees = 0;
    double work = 0;
    long sessions = 0;
    int sampled = 0;
    for (ServerLoad server : admitting) {
      Sample sample = server.sample();
      if (sample != null) {
        sampled++;
        knees += sample.knee();
        sessions += sample.sessions();
        // An impaired server's pressure doesn't show what its sessions weigh.
        work += server.impairment() == null ? server.pressure().value() * sample.knee() : 0;
      }
    }
    meanKnee = sampled == 0 ? 1 : knees / sampled;
    meanSessions = sampled == 0 ? 0 : (double) sessions / sampled;
    typical =
        sessions == 0 ? MIN_SESSION_LOAD : Math.max(MIN_SESSION_LOAD, work / meanKnee / sessions);
  }

  /** Returns the servers that may be selected, by id, without those that refused the request. */
  List<ServerLoad> candidates(Set<ServerId> refused) {
    return refused.isEmpty()
        ? admitting
        : admitting.stream().filter(load -> !refused.contains(load.server())).toList();
  }

  /**
   * Converts the pressure that a session adds to an average server into the pressure that it adds
   * to this server.
   */
  double expectedAt(ServerLoad server, double expectedPressure) {
    return (expectedPressure > 0 ? expectedPressure : typical) / capacity(server);
  }

  /** The server's capacity, where the mean is 1. */
  double capacity(ServerLoad server) {
    Sample sample = server.sample();
    Impairment impairment = server.impairment();
    return (sample == null ? 1 : bounded(sample.knee() / meanKnee))
        * (impairment == null ? 1 : capacity(impairment));
  }

  /** The share of its capacity that an impairment leaves a server; above 0. */
  static double capacity(Impairment impairment) {
    return Math.max(1 / MAX_CAPACITY_RATIO, Math.min(1, impairment.capacity()));
  }

  /** The server's number of sessions divided by its fair share by capacity; 1 is fair. */
  double crowd(ServerLoad server, int sessions) {
    return sessions / capacity(server) / Math.max(1, meanSessions);
  }

  static double bounded(double ratio) {
    return ratio > 0 ? Math.min(MAX_CAPACITY_RATIO, Math.max(1 / MAX_CAPACITY_RATIO, ratio)) : 1;
  }

  /**
   * Draws elements of a list at random, in no particular order. Returns all of them if the list is
   * short enough.
   */
  static List<ServerLoad> some(List<ServerLoad> all, int count, RandomGenerator random) {
    if (all.size() <= count) {
      return all;
    }
    Set<Integer> picked = new HashSet<>();
    List<ServerLoad> some = new ArrayList<>(count);
    while (some.size() < count) {
      int index = random.nextInt(all.size());
      if (picked.add(index)) {
        some.add(all.get(index));
      }
    }
    return some;
  }
}
