package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.task.Worker;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.LiveProperties;
import io.sandrift.volume.catalog.RequestedCopies;
import io.sandrift.volume.catalog.TransactionalCatalog;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background task that raises the replica count and min-in-sync of volumes to their {@link
 * RequestedCopies}, when servers have joined and copies are in sync. One server of the cluster does
 * so, on the thread {@code reconcile-requests}.
 *
 * <p>Releases up to 0.8 didn't record whether one copy was somebody's choice. On a single server it
 * wasn't, so such a volume gets the default. In a cluster an alert asks the administrator, since a
 * second copy doubles the volume's space.
 */
public final class CopyRaiser implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CopyRaiser.class);
  private static final Duration PAUSE = Duration.ofSeconds(5);

  private final TransactionalCatalog catalog;
  private final Supplier<List<Volume>> volumes;
  private final ReplicaAdmission admission;
  private final ToIntFunction<Volume> copiesInSync;
  private final Worker thread = Worker.deferrable("reconcile-requests");

  /**
   * @param volumes gives the cached volumes, without blocking
   */
  public CopyRaiser(
      TransactionalCatalog catalog,
      Supplier<List<Volume>> volumes,
      ReplicaAdmission admission,
      ToIntFunction<Volume> copiesInSync) {
    this.catalog = catalog;
    this.volumes = volumes;
    this.admission = admission;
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
    int servers = admission.usableServers();
    List<Volume> oldest = oldestOfEachLineage();
    boolean givesDefaults =
        servers < 2 && oldest.stream().anyMatch(this::isUndecided) && admission.isSingleServer();
    for (Volume volume : oldest) {
      try {
        nextStep(volume, servers, givesDefaults)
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

  private Optional<ObjectNode> nextStep(Volume volume, int servers, boolean givesDefaults) {
    RequestedCopies requested = volume.spec().requested();
    LiveProperties live = volume.live();
    if (givesDefaults && isUndecided(volume)) {
      return Optional.of(
          requested
              .withReplicas(admission.requestedByDefault())
              .asChanges(live.replicas(), live.minInSync()));
    }
    return requested.nextStep(live, servers, () -> copiesInSync.applyAsInt(volume));
  }

  /** Names the volumes whose single copy may be nobody's choice. May be called on any thread. */
  public Optional<Finding> finding() {
    List<String> names =
        oldestOfEachLineage().stream()
            .filter(this::isUndecided)
            .map(volume -> volume.name().value())
            .sorted()
            .toList();
    if (names.isEmpty() || admission.isSingleServer()) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            AlertType.SINGLE_COPY,
            "one failed disk would lose data of %1$s; add a copy with 'sandrift volume replicas %2$s 2', or confirm one copy with 'sandrift volume replicas %2$s 1'"
                .formatted(Words.listed(names), names.size() == 1 ? names.get(0) : "NAME"),
            names));
  }

  private boolean isUndecided(Volume volume) {
    return volume.live().replicas() == 1
        && !volume.spec().requested().isKnown()
        && admission.requestedByDefault() > 1;
  }

  /** Linked clones share their copies, and only the oldest of them may ask for fewer. */
  private List<Volume> oldestOfEachLineage() {
    return List.copyOf(
        volumes.get().stream()
            .filter(volume -> !volume.isDeleted())
            .collect(
                Collectors.toMap(
                    Volume::lineage,
                    volume -> volume,
                    BinaryOperator.minBy(
                        Comparator.comparing(Volume::isClone).thenComparing(Volume::created))))
            .values());
  }

  @Override
  public void close() {
    thread.close();
  }
}
