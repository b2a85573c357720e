package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.LiveProperties;
import io.sandrift.volume.catalog.RequestedCopies;
import io.sandrift.volume.catalog.TransactionalCatalog;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background task that raises the replica count and min-in-sync of volumes to their {@link
 * RequestedCopies}, when servers with free space have joined and copies are in sync. One server of
 * the cluster does so, on the thread {@code reconcile-requests}.
 *
 * <p>Releases up to 0.8 didn't record whether one copy was somebody's choice. On a single server it
 * wasn't, so such a volume gets the default. In a cluster an alert asks the administrator, since a
 * second copy doubles the volume's space. Another alert asks about their min-in-sync of 1 with
 * three copies, since 2 can stop writes in two rooms.
 */
public final class CopyRaiser implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CopyRaiser.class);
  private static final Duration PAUSE = Duration.ofSeconds(5);

  private final TransactionalCatalog catalog;
  private final Supplier<List<Volume>> volumes;
  private final ReplicaAdmission admission;
  private final CopySpaceQuery space;
  private final ToIntFunction<Volume> copiesInSync;
  private final Worker thread = Worker.deferrable("reconcile-requests");

  /**
   * @param volumes gives the cached volumes, without blocking
   */
  public CopyRaiser(
      TransactionalCatalog catalog,
      Supplier<List<Volume>> volumes,
      ReplicaAdmission admission,
      CopySpaceQuery space,
      ToIntFunction<Volume> copiesInSync) {
    this.catalog = catalog;
    this.volumes = volumes;
    this.admission = admission;
    this.space = space;
    this.copiesInSync = copiesInSync;
  }

  /**
   * @param isInCharge whether this server is the one that does it
   */
  public void start(BooleanSupplier isInCharge) {
    thread.every(
        PAUSE,
        () -> {
          try {
            if (isInCharge.getAsBoolean()) {
              runOnce();
            }
          } catch (UnavailableException e) {
            log.debug("Volumes get their copies later: {}", e.getMessage());
          }
        });
  }

  void runOnce() {
    List<ServerId> servers = admission.usable();
    List<Volume> waiting =
        oldestThat(volume -> isWaiting(volume) || (servers.size() < 2 && hasUndecidedCopy(volume)));
    boolean givesDefaults =
        waiting.stream().anyMatch(this::hasUndecidedCopy) && admission.isSingleServer();
    Map<Volume, Integer> fitting = copiesThatFit(waiting, servers);
    for (Volume volume : waiting) {
      try {
        nextStep(volume, fitting.getOrDefault(volume, 0), givesDefaults)
            .flatMap(changes -> catalog.changeIfUnchanged(volume, changes))
            .map(Volume::live)
            .filter(now -> !now.equals(volume.live()))
            .ifPresent(
                now ->
                    log.info(
                        "Volume '{}' is raised to {} copies and min-in-sync {}",
                        volume.name(),
                        now.replicas(),
                        now.minInSync()));
      } catch (CatalogException e) {
        log.debug("Volume '{}' gets its copies later: {}", volume.name(), e.getMessage());
      }
    }
  }

  private Optional<ObjectNode> nextStep(Volume volume, int maxCopies, boolean givesDefaults) {
    RequestedCopies requested = volume.spec().requested();
    LiveProperties live = volume.live();
    if (givesDefaults && hasUndecidedCopy(volume)) {
      return Optional.of(
          requested
              .withReplicas(admission.requestedByDefault())
              .asChanges(live.replicas(), live.minInSync()));
    }
    return requested.nextStep(live, maxCopies, () -> copiesInSync.applyAsInt(volume));
  }

  /** Has only the volumes that there are enough servers to raise. */
  private Map<Volume, Integer> copiesThatFit(List<Volume> waiting, List<ServerId> servers) {
    List<Volume> raisable =
        waiting.stream()
            .filter(
                volume ->
                    Math.min(volume.spec().requested().replicas(), servers.size())
                        > volume.live().replicas())
            .toList();
    return raisable.isEmpty()
        ? Map.of()
        : space.copiesThatFit(raisable, oldestThat(any -> true), servers);
  }

  /** Names the volumes that may be less safe than their owners expect. Blocks; on any thread. */
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    Map<Volume, Integer> fitting =
        copiesThatFit(oldestThat(CopyRaiser::isWaiting), admission.usable());
    finding(
            AlertType.NO_SPACE_FOR_COPY,
            fitting.entrySet().stream()
                .filter(each -> each.getValue() == each.getKey().live().replicas())
                .map(Map.Entry::getKey)
                .toList(),
            "another copy of %1$s would fill a server beyond "
                + Fullness.Level.FILLING.percent()
                + " %%, so it isn't made; add disks or a server, or confirm the present copies with 'sandrift volume replicas %2$s %3$s'")
        .ifPresent(findings::add);

    // A rolling upgrade waits for 'Health: ok' after each server, so the questions come at its end.
    if (admission.recordsRequests()) {
      finding(
              AlertType.SINGLE_COPY,
              oldestThat(this::hasUndecidedCopy),
              "one failed disk would lose data of %1$s; add a copy with 'sandrift volume replicas %2$s 2', or confirm one copy with 'sandrift volume replicas %2$s 1'")
          .filter(any -> !admission.isSingleServer())
          .ifPresent(findings::add);
      finding(
              AlertType.MIN_IN_SYNC_LOW,
              oldestThat(volume -> volume.spec().requested().isMinInSyncUndecided(volume.live())),
              "writes to %1$s may rest on one disk, in spite of three copies; require two with 'sandrift volume set %2$s --min-in-sync 2', or confirm one with 'sandrift volume set %2$s --min-in-sync 1'")
          .ifPresent(findings::add);
    }
    return findings;
  }

  /**
   * @param format takes the list of names, and then a name and its replica count for a command
   */
  private static Optional<Finding> finding(AlertType type, List<Volume> affected, String format) {
    if (affected.isEmpty()) {
      return Optional.empty();
    }
    List<String> names = affected.stream().map(volume -> volume.name().value()).sorted().toList();
    Set<Integer> counts =
        affected.stream().map(volume -> volume.live().replicas()).collect(Collectors.toSet());
    String summary =
        format.formatted(
            Words.listed(names),
            names.size() == 1 ? names.get(0) : "NAME",
            counts.size() == 1 ? counts.iterator().next() : "COPIES");
    return Optional.of(new Finding(type, summary, names));
  }

  private static boolean isWaiting(Volume volume) {
    return volume.spec().requested().exceeds(volume.live());
  }

  private boolean hasUndecidedCopy(Volume volume) {
    return volume.live().replicas() == 1
        && !volume.spec().requested().isKnown()
        && admission.requestedByDefault() > 1;
  }

  /**
   * The oldest volume of each lineage, if it meets a condition. Linked clones share their copies,
   * and only the oldest of them may ask for fewer.
   */
  private List<Volume> oldestThat(Predicate<Volume> condition) {
    List<Volume> all = volumes.get();
    Set<VolumeId> lineages =
        all.stream().filter(condition).map(Volume::lineage).collect(Collectors.toSet());
    if (lineages.isEmpty()) {
      return List.of();
    }
    return all.stream()
        .filter(volume -> !volume.isDeleted() && lineages.contains(volume.lineage()))
        .collect(
            Collectors.toMap(
                Volume::lineage,
                volume -> volume,
                BinaryOperator.minBy(
                    Comparator.comparing(Volume::isClone).thenComparing(Volume::created))))
        .values()
        .stream()
        .filter(condition)
        .toList();
  }

  @Override
  public void close() {
    thread.close();
  }
}
