package io.sandrift.server.admin.backups;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.backup.BackupCoverage;
import io.sandrift.server.backup.BackupHealth;
import io.sandrift.server.backup.BackupIndex;
import io.sandrift.server.backup.BackupSchedule;
import io.sandrift.server.backup.BackupStatus;
import io.sandrift.server.backup.BackupTarget;
import io.sandrift.server.backup.Backups;
import io.sandrift.server.backup.DeletedVolumeBackups;
import io.sandrift.server.backup.Restores;
import io.sandrift.server.backup.Standby;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ImmutableStore;
import io.sandrift.volume.backup.format.PieceCounts;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.catalog.Labels;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Builds the admin API's JSON for backup targets, schedules, backups and standby volumes (disaster
 * recovery copies that apply each new backup of another volume). The JSON never contains a secret.
 */
final class BackupViews {

  private final Backups backups;

  BackupViews(Backups backups) {
    this.backups = backups;
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  static <T> ArrayNode list(List<T> items, Function<T, ObjectNode> view) {
    return JsonNodeFactory.instance.arrayNode().addAll(items.stream().map(view).toList());
  }

  ObjectNode status(Instant now) {
    ObjectNode view = object();
    BackupHealth health = backups.health();
    view.set("targets", list(backups.targets().all(), BackupViews::target));
    view.set("schedules", list(backups.schedules(), this::schedule));
    view.set("volumes", list(health.coverages(), coverage -> coverage(coverage, now)));
    view.set("paused", list(health.paused(), BackupViews::scheduled));
    ArrayNode without = view.putArray("withoutBackup");
    health.withoutBackup().forEach(volume -> without.add(volume.name().value()));
    view.set("standbys", list(backups.restores().standbys(), this::standby));
    view.set(
        "jobs",
        list(
            backups.jobs().stream().filter(job -> !job.hasEnded()).toList(),
            BackupOperations::view));
    return view;
  }

  static ObjectNode target(BackupTarget target) {
    ObjectNode view =
        object()
            .put("name", target.name())
            .put("url", target.location().url())
            .put("endpoint", target.location().endpoint())
            .put("encrypted", target.encrypted())
            .put("writable", target.writable());
    Optional<ImmutableStore.Terms> locks = Optional.ofNullable(target.locks());
    locks
        .filter(its -> its.seconds() > 0)
        .ifPresent(its -> view.put("immutableSeconds", its.seconds()));
    locks.map(ImmutableStore.Terms::asOf).ifPresent(asOf -> view.put("asOf", time(asOf)));
    return target.collectionFailure().isEmpty()
        ? view
        : view.put("lastError", target.collectionFailure());
  }

  ObjectNode schedule(BackupSchedule schedule) {
    ObjectNode view = object().put("id", schedule.id()).put("target", schedule.target());
    switch (schedule.scope()) {
      case VOLUME -> view.put("volume", backups.health().nameOf(schedule.selector()));
      case CLASS -> view.put("serviceClass", schedule.selector());
      case LABEL -> view.put("label", schedule.selector());
    }
    view.set(
        "rules",
        list(
            schedule.rules(),
            rule ->
                rule.start()
                    .addTo(
                        object().put("every", rule.every().toString()).put("keep", rule.keep()))));
    Optional.ofNullable(schedule.verifyEvery())
        .ifPresent(every -> view.put("verifyEvery", every.toString()));
    return view.put("bytesPerSecond", schedule.bytesPerSecond());
  }

  /** A volume's schedules at one target, and its newest backup there. */
  private static ObjectNode scheduled(BackupCoverage coverage) {
    BackupStatus status = coverage.status();
    ObjectNode view =
        object().put("volume", coverage.volume().name().value()).put("target", status.target());
    coverage.schedules().stream().map(BackupSchedule::id).forEach(view.putArray("schedules")::add);
    coverage.every().ifPresent(every -> view.put("every", every.toString()));
    Optional.ofNullable(status.newest())
        .ifPresent(newest -> view.put("newest", newest.id()).put("taken", time(newest.taken())));
    Optional.ofNullable(status.verified().at()).ifPresent(at -> view.put("verified", time(at)));
    return view;
  }

  private ObjectNode coverage(BackupCoverage coverage, Instant now) {
    ObjectNode view =
        scheduled(coverage)
            .put("overdue", coverage.isOverdue(now))
            .put("loss", backups.health().hasLoss(coverage))
            .put("damaged", coverage.status().verified().damaged().size());
    coverage
        .failure(now)
        .or(coverage::verificationFailure)
        .ifPresent(failure -> view.put("lastError", failure.reason()));
    return view;
  }

  ObjectNode standby(Standby standby) {
    ObjectNode view =
        object()
            .put("volume", backups.health().nameOf(standby.volume().toString()))
            .put("target", standby.target());
    Optional.ofNullable(standby.applied())
        .ifPresent(
            applied -> view.put("backup", applied.backup()).put("taken", time(applied.taken())));
    Optional.ofNullable(standby.behind()).ifPresent(reason -> view.put("behind", reason));
    Optional.ofNullable(standby.failure())
        .ifPresent(failure -> view.put("lastError", failure.reason()));
    return view;
  }

  ObjectNode promoted(Restores.Promoted promoted) {
    ObjectNode view =
        standby(promoted.last())
            .put("backup", promoted.backup().backup())
            .put("taken", time(promoted.backup().taken()));
    promoted.warnings().forEach(view.putArray("warnings")::add);
    return view;
  }

  ObjectNode backup(String target, BackupIndex.Entry entry) {
    BackupName name = entry.name();
    BackupRoot root = entry.root();
    ObjectNode view = object().put("id", name.id()).put("volumeId", name.volume());
    if (root == null) {
      return view.put("volume", name.volume()).put("damage", "its root");
    }
    view.put("volume", root.volumeName())
        .put("taken", time(root.taken()))
        .put("sizeBytes", root.sizeBytes())
        .put("scheduled", root.scheduled());
    view.set(Labels.FIELD, root.labels().json());
    PieceCounts amounts = root.amounts();
    if (amounts != null) {
      view.put("heldBytes", Math.min(root.sizeBytes(), amounts.held() * Repository.PIECE_BYTES))
          .put("addedBytes", Math.min(root.sizeBytes(), amounts.added() * Repository.PIECE_BYTES));
    }
    if (entry.lockedUntil().isAfter(Instant.EPOCH)) {
      view.put("lockedUntil", time(entry.lockedUntil()));
    }
    if (root.followsLoss()) {
      view.put("lossAfter", root.beforeLoss());
    }
    String present = backups.health().nameOf(name.volume());
    if (!present.equals(name.volume()) && !present.equals(root.volumeName())) {
      view.put("renamedTo", present);
    }
    BackupStatus status = backups.status(target, name.volume());
    Optional.ofNullable(status.verified().times().get(name.id()))
        .ifPresent(at -> view.put("verified", time(at)));
    PieceRanges damage = status.damageOf(name.id());
    return damage.hasAny() ? view.put("damage", damage.describe(root.sizeBytes())) : view;
  }

  private static String time(Instant moment) {
    return moment.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /** One row for each volume, since its backups expire together. */
  static ObjectNode expired(DeletedVolumeBackups.Expired expired) {
    Map<String, ObjectNode> volumes = new LinkedHashMap<>();
    for (BackupRoot root : expired.backups()) {
      ObjectNode row =
          volumes.computeIfAbsent(
              root.name().volume(),
              id -> JsonNodeFactory.instance.objectNode().put("volumeId", id));
      row.put("volume", root.volumeName())
          .put("backups", row.path("backups").asInt() + 1)
          .put("newest", root.name().id());
    }
    ObjectNode view = JsonNodeFactory.instance.objectNode();
    view.putArray("volumes").addAll(volumes.values());
    return view.put("remaining", expired.remaining());
  }
}
