package io.sandrift.server.monitoring.alert;

import static java.util.stream.Collectors.toSet;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.redundancy.MaintenanceEffect;
import io.sandrift.volume.redundancy.Redundancy;
import io.sandrift.volume.schedule.LimitForecast;
import io.sandrift.volume.schedule.Schedules;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Produces the alert findings for volumes that lack replicas: one finding for each kind of problem,
 * however many volumes have it. A healthy cluster is polled only after a change. For one thread.
 */
public final class VolumeFindings {
  /**
   * While a problem lasts, the servers are polled in each of this many runs after a change, and
   * then once in this many runs.
   */
  private static final int RUNS_PER_POLL = 6;

  private final Supplier<List<Redundancy>> poll;
  private final Supplier<MaintenanceEffect> maintenances;
  private final Predicate<ServerId> isRemoved;
  private final Duration rebuildAfter;
  private final Map<ServerId, Long> outSinceNanos = new HashMap<>();
  private MaintenanceEffect maintenance = new MaintenanceEffect(Set.of());
  private final AtomicBoolean hasChanged = new AtomicBoolean(true);
  private List<Finding> findings = List.of();
  private long quietRuns;
  private long lackingVolumes;

  /**
   * @param poll returns at least the volumes that lack replicas; may ask other servers
   */
  public VolumeFindings(
      Supplier<List<Redundancy>> poll,
      Supplier<MaintenanceEffect> maintenances,
      Predicate<ServerId> isRemoved,
      Duration rebuildAfter) {
    this.isRemoved = isRemoved;
    this.rebuildAfter = AlertType.SKIP_DELAYS ? Duration.ZERO : rebuildAfter;
    this.poll = poll;
    this.maintenances = maintenances;
  }

  /** A map or a server has changed. On any thread. */
  public void changed() {
    hasChanged.set(true);
  }

  /**
   * The findings of the next run.
   *
   * @param open the cluster's alerts: a stall outlasts restarts, also of the server that found it
   */
  public List<Finding> next(long nowNanos, List<Alert> open) {
    MaintenanceEffect before = maintenance;
    maintenance = maintenances.get();
    quietRuns = hasChanged.getAndSet(false) || !maintenance.equals(before) ? 0 : quietRuns + 1;
    if (quietRuns == 0
        || ((!findings.isEmpty() || !maintenance.servers().isEmpty())
            && (quietRuns < RUNS_PER_POLL || quietRuns % RUNS_PER_POLL == 0))) {
      List<Redundancy> volumes = poll.get();
      Predicate<Redundancy> isShort = each -> !each.isComplete() && !maintenance.explains(each);
      Set<ServerId> out =
          volumes.stream().filter(isShort).flatMap(VolumeFindings::out).collect(toSet());
      outSinceNanos.keySet().retainAll(out);
      out.forEach(server -> outSinceNanos.putIfAbsent(server, nowNanos));
      long lackingBefore = lackingVolumes;
      lackingVolumes = volumes.stream().filter(isShort).count();
      // Volumes are rebuilt one after another, and empty ones are rebuilt without copying a byte.
      boolean advances =
          lackingVolumes < lackingBefore || volumes.stream().anyMatch(VolumeFindings::isCopying);
      findings =
          Stream.of(
                  find(
                      AlertType.VOLUME_UNREACHABLE,
                      "no running server has all the data of ",
                      volumes,
                      each -> each.state() == Redundancy.State.UNREACHABLE),
                  find(
                      AlertType.WRITES_WAITING,
                      "writes wait for more copies of ",
                      volumes,
                      each -> each.state() == Redundancy.State.WRITES_WAITING),
                  find(
                      AlertType.COPIES_MISSING,
                      "copies are missing of ",
                      volumes,
                      isShort.and(each -> each.copies() > 0)),
                  find(
                      AlertType.REBUILD_STALLED,
                      "nothing is being copied, although copies have long been missing of ",
                      advances ? List.of() : volumes,
                      isShort.and(each -> wasStalled(each, open) || isRebuildDue(each, nowNanos))))
              .flatMap(Optional::stream)
              .toList();
    }
    return findings;
  }

  /** Nothing is rebuilt without a source and a spare server, or while the old copy is awaited. */
  private boolean isRebuildDue(Redundancy volume, long nowNanos) {
    Predicate<ServerId> isOverdue =
        server -> nowNanos - outSinceNanos.getOrDefault(server, nowNanos) >= rebuildAfter.toNanos();
    return volume.copies() > 0
        && volume.hasEnoughServers()
        && (out(volume).findAny().isEmpty() || out(volume).anyMatch(isOverdue.or(isRemoved)));
  }

  private static boolean wasStalled(Redundancy volume, List<Alert> open) {
    return open.stream()
        .filter(alert -> alert.is(AlertType.REBUILD_STALLED))
        .anyMatch(alert -> alert.volumes().contains(volume.volume().name().value()));
  }

  private static Stream<ServerId> out(Redundancy volume) {
    return Stream.concat(volume.away().stream(), volume.failed().stream());
  }

  private static boolean isCopying(Redundancy volume) {
    return volume.rebuild().filter(its -> its.bytesPerSecond() > 0).isPresent();
  }

  /** One finding for all snapshot schedules that fail. */
  public static Optional<Finding> ofSchedules(List<Schedules.Failure> failures) {
    List<String> names = failures.stream().map(each -> each.volume().value()).distinct().toList();
    String words = "scheduled snapshots of %s fail (%s); see 'sandrift snapshot schedule list'";
    return failures.stream()
        .findFirst()
        .map(first -> words.formatted(Words.listed(names), first.reason()))
        .map(summary -> new Finding(AlertType.SCHEDULE_FAILING, summary, names));
  }

  /** One finding for all volumes that are heading for a limit, with the first one's advice. */
  public static Optional<Finding> ofLimits(List<LimitForecast.Warning> warnings) {
    List<String> names =
        warnings.stream()
            .flatMap(each -> each.volumes().stream())
            .map(VolumeName::value)
            .distinct()
            .toList();
    String others = warnings.size() > 1 ? "; near a limit in all: " + Words.listed(names) : "";
    return warnings.stream()
        .findFirst()
        .map(first -> new Finding(AlertType.SNAPSHOT_LIMIT_NEAR, first.text() + others, names));
  }

  private static Optional<Finding> find(
      AlertType type, String words, List<Redundancy> volumes, Predicate<Redundancy> which) {
    List<String> names = Redundancy.names(volumes, which).stream().map(VolumeName::value).toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Finding(
                type,
                words + Words.listed(names) + "; 'sandrift cluster status' says what to do",
                names));
  }
}
