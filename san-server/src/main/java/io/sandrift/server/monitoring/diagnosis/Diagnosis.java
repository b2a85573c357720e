package io.sandrift.server.monitoring.diagnosis;

import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.server.monitoring.diagnosis.Observation.Link;
import io.sandrift.server.monitoring.diagnosis.Observation.Processor;
import io.sandrift.server.monitoring.diagnosis.Observation.Usage;
import io.sandrift.volume.catalog.Limits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Explains why a volume is slow, by dividing its I/O time among causes such as limits, disks,
 * networks and the host. The shares are estimated from all servers' observations, in this order:
 *
 * <ol>
 *   <li>Measured waits come first: the limit, links to hosts, disks, round trips between servers.
 *   <li>Of the rest, the servers get the time in which the busiest thread on the I/O path ran or
 *       waited for a processor. Latency doesn't show that time, because a busy thread's commands
 *       queue in the socket.
 *   <li>Commands that were still in flight queued behind a slow disk or server, if there is one.
 *   <li>In the remaining time, the servers waited for the host.
 * </ol>
 *
 * <p>Time at a disk, a thread or a full network is then divided among its users.
 */
public final class Diagnosis {

  /** The longest round trip of a healthy network. */
  private static final double HEALTHY_TRIP_SECONDS = 0.0005;

  private static final double FULL_NETWORK = 0.7;

  /** A busy thread delays a batch of commands by about this at most. */
  private static final double MAX_BATCH_DELAY_SECONDS = 0.005;

  /** Below this depth, more commands in flight would overlap the servers' work. */
  static final double SHALLOW = 3;

  /** A disk that is waited for this much of the time has commands queued behind it. */
  private static final double QUEUEING = 0.2;

  private static final double MIN_SHARE = 0.05;

  private final List<Observation> servers;
  private final Traffic traffic;
  private final CauseTexts words;
  private final List<CauseShare> found = new ArrayList<>();

  private Diagnosis(String volume, Limits limits, PlannerFacts planner, List<Observation> servers) {
    this.servers = servers;
    this.traffic = traffic(servers);
    this.words = new CauseTexts(volume, limits, planner, traffic);
  }

  /** The causes, the largest first; at least one. */
  public static List<CauseShare> of(
      String volume, Limits limits, PlannerFacts planner, List<Observation> servers) {
    return new Diagnosis(volume, limits, planner, servers).find();
  }

  /**
   * Corrects the causes for servers that are short of processor time or are swapping. Commands wait
   * unseen in such a server's sockets, and all that it measures seems slow. So these servers get
   * all the time that neither a limit nor a part of another server explains.
   *
   * @param starved the text of each such server's alert, by server; only servers of the volume
   */
  public static List<CauseShare> blaming(Map<String, String> starved, List<CauseShare> causes) {
    if (starved.isEmpty()) {
      return causes;
    }
    List<CauseShare> kept =
        causes.stream().filter(each -> isIndependentOf(starved.keySet(), each)).toList();
    double rest = Math.max(0, 1 - kept.stream().mapToDouble(CauseShare::share).sum());
    List<CauseShare> all = new ArrayList<>(kept);
    starved.forEach(
        (server, alert) ->
            all.add(CauseTexts.starved(server, alert).withShare(rest / starved.size())));
    all.sort(
        Comparator.<CauseShare>comparingDouble(
                each -> starved.containsKey(each.subject()) ? rest : each.share())
            .reversed());
    return all;
  }

  private static boolean isIndependentOf(Set<String> servers, CauseShare finding) {
    return switch (finding.cause()) {
      case LIMIT -> true;
      case DISK, NETWORK, PROCESSOR ->
          !finding.subject().isEmpty()
              && Collections.disjoint(servers, List.of(finding.subject().split(" and ")));
      case HOST, NEIGHBOUR, REBUILD, NONE -> false;
    };
  }

  /** Sums the traffic of the volume's sessions at all servers. */
  public static Traffic traffic(List<Observation> servers) {
    return servers.stream().map(Observation::traffic).reduce(Traffic.NONE, Traffic::plus);
  }

  private List<CauseShare> find() {
    Optional<CauseShare> standstill = standstill();
    if (standstill.isPresent()) {
      return List.of(standstill.get());
    }
    if (traffic.commands() == 0 && traffic.heldSeconds() == 0) {
      return List.of(words.idle(servers.stream().anyMatch(server -> server.sessions() > 0)));
    }
    // With less than one command in flight on average, the volume is idle for the rest of
    // the time.
    double onLinks = servers.stream().mapToDouble(Diagnosis::onHostLink).sum();
    double whole = Math.max(1, traffic.heldSeconds() + traffic.busySeconds() + onLinks);
    add(words.limit(), traffic.heldSeconds() / whole);
    double waits = addWaits(whole);
    addHostLinks(onLinks / whole);
    double left = 1 - (traffic.heldSeconds() + waits + onLinks) / whole;
    double unexplained = (traffic.busySeconds() - waits) / whole;
    double processing = addProcessing(left, unexplained);
    left -= processing + addQueueing(Math.max(0, unexplained - processing));
    add(words.host(), left);
    return ranked();
  }

  /** Detects stuck commands, which no measured time includes because they don't complete. */
  private Optional<CauseShare> standstill() {
    if (servers.stream().allMatch(server -> server.underWay() == 0)) {
      return Optional.empty();
    }
    for (Observation server : servers) {
      for (Link link : server.links()) {
        if (!link.answers()) {
          return Optional.of(words.network(server, link));
        }
      }
    }
    return traffic.commands() == 0 ? Optional.of(words.standstill()) : Optional.empty();
  }

  private static double onHostLink(Observation server) {
    Observation.HostLink link = server.hostLink();
    return link == null || link.meanSeconds() <= HEALTHY_TRIP_SECONDS ? 0 : link.waiting();
  }

  /**
   * Divides the time on the links to hosts. An impaired link also gets the time on the other links,
   * which carry the clients that were moved away from it.
   */
  private void addHostLinks(double share) {
    List<Observation> waiting = servers.stream().filter(each -> onHostLink(each) > 0).toList();
    List<Observation> impaired =
        waiting.stream()
            .filter(each -> Objects.requireNonNull(each.hostLink()).isImpaired())
            .toList();
    List<Observation> blamed = impaired.isEmpty() ? waiting : impaired;
    double sum = blamed.stream().mapToDouble(Diagnosis::onHostLink).sum();
    for (Observation server : blamed) {
      Observation.HostLink link = Objects.requireNonNull(server.hostLink());
      add(words.hostLink(server.server(), link), share * link.waiting() / sum);
    }
  }

  /** Returns the commands' time that went to disks and networks. */
  private double addWaits(double whole) {
    double measured = 0;
    for (Observation server : servers) {
      measured += diskDelay(server) + server.links().stream().mapToDouble(Diagnosis::delay).sum();
    }
    if (measured == 0) {
      return 0;
    }
    // The parts of one command wait in parallel, so their sum can exceed the command's
    // time.
    double waits = Math.min(measured, traffic.busySeconds());
    double scale = waits / measured / whole;
    for (Observation server : servers) {
      Usage disk = server.disk().waits();
      divide(scale * diskDelay(server), disk, "the disk of ", server, words.disk(server));
      for (Link link : server.links()) {
        if (link.use() >= FULL_NETWORK) {
          divide(
              scale * delay(link),
              server.work(),
              "the network of ",
              server,
              words.network(server, link));
        } else {
          add(words.network(server, link), scale * delay(link));
        }
      }
    }
    return waits;
  }

  /**
   * Returns the delay due to the disk. A request can also be slow because it waits for a processor;
   * that part is excluded.
   */
  private static double diskDelay(Observation server) {
    Observation.Disk disk = server.disk();
    double occupied = Math.min(disk.waits().total(), Math.max(1, disk.threads()));
    double blocked = occupied - disk.computing() - server.processor().waiting();
    return blocked <= 0 ? 0 : disk.waits().own() * blocked / occupied;
  }

  private static double delay(Link link) {
    return link.requests() * Math.max(0, link.roundTripSeconds() - HEALTHY_TRIP_SECONDS);
  }

  /**
   * Returns the share that went to the busiest thread.
   *
   * @param unexplained the share in which commands were in flight without any measured wait
   */
  private double addProcessing(double left, double unexplained) {
    Observation server =
        Collections.max(servers, Comparator.comparingDouble(each -> exposure(each, unexplained)));
    double share = Math.min(left, exposure(server, unexplained));
    if (share <= 0) {
      return 0;
    }
    Processor thread = server.processor();
    double waiting = share * thread.waiting() / thread.busy();
    divide(
        share - waiting,
        thread.work(),
        "a thread of ",
        server,
        traffic.queueDepth() < SHALLOW ? words.host() : words.none());
    divide(
        waiting * thread.serverShare(),
        server.work(),
        "the processors of ",
        server,
        words.processor(server));
    add(words.processor(server), waiting * (1 - thread.serverShare()));
    return share;
  }

  /**
   * Returns the share, if a slow part explains it. The store sees only some of that time: many
   * writes may wait for one sync.
   */
  private double addQueueing(double share) {
    if (traffic.busySeconds() <= traffic.commands() * MAX_BATCH_DELAY_SECONDS) {
      return 0;
    }
    Observation worst = Collections.max(servers, Comparator.comparingDouble(Diagnosis::diskDelay));
    if (diskDelay(worst) >= QUEUEING) {
      divide(share, worst.disk().waits(), "the disk of ", worst, words.disk(worst));
      return share;
    }
    Optional<CauseShare> known = words.planner().slow().stream().findFirst().map(CauseTexts::slow);
    known.ifPresent(finding -> add(finding, share));
    return known.isPresent() ? share : 0;
  }

  /** How much of the volume's time a server's busiest thread can account for. */
  private static double exposure(Observation server, double unexplained) {
    if (server.work().own() == 0) {
      return 0;
    }
    double batches = server.traffic().commands() / Math.max(1, server.traffic().queueDepth());
    return server.processor().busy() * Math.min(1, unexplained + batches * MAX_BATCH_DELAY_SECONDS);
  }

  /** Divides the time at a resource among its users. The volume's own part goes to {@code own}. */
  private void divide(
      double share, Usage usage, String resource, Observation server, CauseShare own) {
    double total = usage.total();
    if (total == 0) {
      add(own, share);
      return;
    }
    String place = resource + server.server();
    add(own, share * usage.own() / total);
    add(words.rebuild(server, place, usage.copies() / total), share * usage.copies() / total);
    usage
        .neighbours()
        .forEach(
            (name, used) -> add(words.neighbour(name, place, used / total), share * used / total));
  }

  private void add(CauseShare finding, double share) {
    found.add(finding.withShare(share));
  }

  /**
   * Merges the shares into one for each cause and subject, with the text of the largest part. A
   * cause that is spread over many subjects ranks by its sum.
   */
  private List<CauseShare> ranked() {
    Map<Cause, Double> sums = new EnumMap<>(Cause.class);
    Map<String, CauseShare> merged = new LinkedHashMap<>();
    found.sort(Comparator.comparingDouble(CauseShare::share).reversed());
    for (CauseShare finding : found) {
      sums.merge(finding.cause(), finding.share(), Double::sum);
      merged.merge(
          finding.cause() + " " + finding.subject(),
          finding,
          (first, next) -> first.withShare(first.share() + next.share()));
    }
    List<CauseShare> ranked = new ArrayList<>(merged.values());
    ranked.sort(
        Comparator.<CauseShare>comparingDouble(finding -> sums.getOrDefault(finding.cause(), 0.0))
            .thenComparingDouble(CauseShare::share)
            .reversed());
    ranked.subList(1, ranked.size()).removeIf(finding -> finding.share() < MIN_SHARE);
    return ranked;
  }
}
