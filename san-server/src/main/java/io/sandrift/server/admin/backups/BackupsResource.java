package io.sandrift.server.admin.backups;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.snapshots.SnapshotsResource;
import io.sandrift.server.admin.volumes.LabelRequests;
import io.sandrift.server.backup.BackupException;
import io.sandrift.server.backup.BackupIndex;
import io.sandrift.server.backup.BackupJob;
import io.sandrift.server.backup.BackupSchedule;
import io.sandrift.server.backup.BackupTargets;
import io.sandrift.server.backup.Backups;
import io.sandrift.server.backup.DeletedVolumeBackups;
import io.sandrift.server.backup.ImmutabilityOptions;
import io.sandrift.server.backup.RestorePlan;
import io.sandrift.server.backup.Restores;
import io.sandrift.volume.api.backups.BackupJobList;
import io.sandrift.volume.api.backups.BackupJobView;
import io.sandrift.volume.api.backups.BackupList;
import io.sandrift.volume.api.backups.BackupRequest;
import io.sandrift.volume.api.backups.BackupRestoreRequest;
import io.sandrift.volume.api.backups.BackupScheduleRequest;
import io.sandrift.volume.api.backups.BackupTargetRequest;
import io.sandrift.volume.api.backups.BackupVerifyRequest;
import io.sandrift.volume.api.backups.BackupView;
import io.sandrift.volume.api.backups.ExpirationRequest;
import io.sandrift.volume.api.backups.RestorePlanView;
import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.WrongKeyException;
import io.sandrift.volume.backup.retention.RetentionRule;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.target.TargetLocation;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.LabelSelector;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.schedule.Interval;
import io.sandrift.volume.text.Durations;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves {@code /v1/backups} and {@code /v1/backup-*}: manages backup targets and schedules, and
 * starts backups, restores and verifications.
 *
 * <p>Restores require the admin role, because no access list protects the data in a backup.
 */
public final class BackupsResource implements AdminResource {

  private static final String TARGET = "/v1/backup-targets/{target}";

  private static final long MIN_RATE = 64 << 10;

  private final Backups backups;
  private final BackupViews views;
  private final VolumeCatalog catalog;
  private final ZooKeeperStatus coordination;
  private final SnapshotsResource.Consumers consumers;
  private final InstantSource clock;

  public BackupsResource(
      Backups backups,
      VolumeCatalog catalog,
      ZooKeeperStatus coordination,
      SnapshotsResource.Consumers consumers,
      InstantSource clock) {
    this.backups = backups;
    this.views = new BackupViews(backups);
    this.catalog = catalog;
    this.coordination = coordination;
    this.consumers = consumers;
    this.clock = clock;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("backups", "/v1/backups")
        .get("/v1/backups", Role.VIEWER, exchange -> exchange.answer(views.status(clock.instant())))
        .put(TARGET, Role.ADMIN, guarded(this::addTarget))
        .delete(TARGET, Role.ADMIN, guarded(this::removeTarget))
        .get(TARGET + "/backups", Role.VIEWER, guarded(this::list))
        .post(TARGET + "/backups", Role.OPERATOR, guarded(this::create))
        .delete(TARGET + "/backups/{volume}/{id}", Role.ADMIN, guarded(this::delete))
        .get(TARGET + "/restores", Role.VIEWER, guarded(this::planRestores))
        .post(TARGET + "/restores", Role.ADMIN, guarded(this::restore))
        .post(TARGET + "/verifications", Role.OPERATOR, guarded(this::verify))
        .post(TARGET + "/collections", Role.OPERATOR, guarded(this::collect))
        .post(TARGET + "/expirations", Role.ADMIN, guarded(this::expire))
        .post(TARGET + "/schedules", Role.ADMIN, guarded(this::schedule))
        .delete("/v1/backup-schedules/{id}", Role.ADMIN, guarded(this::removeSchedule))
        .post("/v1/backup-standbys/{volume}/promotion", Role.ADMIN, guarded(this::promote))
        .delete("/v1/backup-losses/{volume}", Role.ADMIN, guarded(this::acceptLoss))
        .delete("/v1/backup-jobs/{id}", Role.OPERATOR, guarded(this::cancel));
  }

  private AdminRoutes.Endpoint guarded(AdminRoutes.Endpoint endpoint) {
    return exchange -> {
      coordination.require();
      try {
        endpoint.answer(exchange);
      } catch (BackupException e) {
        throw new Problem(e.reason() == BackupException.Reason.NOT_FOUND ? 404 : 409, messageOf(e));
      } catch (WrongKeyException e) {
        throw new Problem(409, "backup-key-wrong", messageOf(e));
      } catch (TargetException e) {
        throw new Problem(502, "backup-target-failed", messageOf(e));
      } catch (BackupDamageException e) {
        throw new Problem(
            502, "backup-damaged", messageOf(e) + "; choose another backup with --backup");
      } catch (IllegalArgumentException e) {
        throw new Problem(422, messageOf(e));
      }
    };
  }

  private static String messageOf(RuntimeException e) {
    return String.valueOf(e.getMessage());
  }

  private void addTarget(Exchange exchange) {
    BackupTargetRequest body = exchange.body(BackupTargetRequest.class);
    String key = body.encryptionSecret();
    if (key.isEmpty() == body.encrypted()) {
      throw new Problem(422, "give either a key in 'encryptionSecret', or 'encrypted': false");
    }
    ImmutabilityOptions locks = ImmutabilityOptions.parse(body.immutableFor(), body.asOf());
    boolean isReadOnly = body.readOnly() || locks.asOf() != null;
    boolean takesOver = body.takeOver();
    if (isReadOnly && takesOver) {
      throw new Problem(422, "a target that is taken over isn't read-only; choose one");
    }
    BackupTargets.Use writing =
        takesOver ? BackupTargets.Use.TAKE_OVER : BackupTargets.Use.WRITE_IF_FREE;
    BackupTargets.Added added =
        backups
            .targets()
            .add(
                exchange.path("target"),
                new TargetLocation(body.url(), body.endpoint(), body.region(), body.authority()),
                new BackupTargets.Secrets(
                    Words.stripped(body.accessKeyId()),
                    Words.stripped(body.secretAccessKey()),
                    key),
                isReadOnly ? BackupTargets.Use.READ_ONLY : writing,
                locks);
    exchange.answer(BackupViews.target(added.target(), added.warnings()));
  }

  private void removeTarget(Exchange exchange) {
    backups.targets().remove(exchange.path("target"));
    exchange.done();
  }

  private void list(Exchange exchange) {
    String target = exchange.path("target");
    Backups.Listed listed = backups.list(target, exchange.parameter("volume").orElse(""));
    List<BackupIndex.Entry> entries = new ArrayList<>(listed.entries());
    LabelSelector labels = LabelRequests.selector(exchange);
    entries.removeIf(entry -> entry.root() != null && !labels.matches(entry.root().labels()));
    // A volume's backups stay together, under the name that it had last.
    Map<String, BackupRoot> last = new HashMap<>();
    entries.sort(
        Comparator.comparing(BackupIndex.Entry::root, Comparator.nullsLast(BackupRoot.BY_DESCENT)));
    entries.stream()
        .map(BackupIndex.Entry::root)
        .filter(Objects::nonNull)
        .forEach(root -> last.put(root.name().volume(), root));
    Map<String, String> names = new HashMap<>();
    for (List<BackupRoot> namesakes :
        last.values().stream().collect(Collectors.groupingBy(BackupRoot::volumeName)).values()) {
      for (BackupRoot root : namesakes) {
        long place = namesakes.stream().filter(it -> !it.equals(root) && root.follows(it)).count();
        names.put(root.name().volume(), "%s %9d".formatted(root.volumeName(), place));
      }
    }
    entries.sort(
        Comparator.comparing(
                (BackupIndex.Entry entry) -> names.getOrDefault(entry.name().volume(), "~"))
            .thenComparing(entry -> entry.name().volume()));
    List<BackupView> rows = new ArrayList<>();
    for (BackupIndex.Entry entry : entries) {
      BackupView row = views.backup(target, entry);
      rows.add(listed.incomplete().contains(entry.name()) ? row.asIncomplete() : row);
    }
    exchange.answer(new BackupList(rows, listed.warning().stream().toList()));
  }

  private void create(Exchange exchange) {
    BackupRequest body = exchange.body(BackupRequest.class);
    List<Volume> volumes = body.volumes().stream().map(this::volume).toList();
    if (!body.acceptLoss()) {
      volumes.forEach(backups::requireUndamaged);
    }
    accepted(
        exchange,
        backups.create(
            order(BackupJob.Kind.CREATE, exchange, rate(body.bytesPerSecond()), false), volumes));
  }

  private void delete(Exchange exchange) {
    backups.delete(
        order(BackupJob.Kind.COLLECT, exchange, 0, false),
        exchange.path("volume"),
        exchange.path("id"));
    exchange.done();
  }

  private void restore(Exchange exchange) {
    BackupRestoreRequest body = exchange.body(BackupRestoreRequest.class);
    boolean isStandby = body.standby();
    boolean skipsDamage = body.skipDamaged();
    if (isStandby && (skipsDamage || body.backup().isPresent())) {
      throw new Problem(422, "a standby volume takes the newest backup, and skips no damage");
    }
    boolean isForced = body.force();
    if (body.into() != null ? isStandby || body.as() != null : isForced) {
      throw new Problem(422, "'into' goes with neither 'as' nor 'standby', and 'force' needs it");
    }
    BackupJob.Order order =
        order(
            isStandby ? BackupJob.Kind.FOLLOW : BackupJob.Kind.RESTORE,
            exchange,
            rate(body.bytesPerSecond()),
            skipsDamage);
    Restores.Source source =
        new Restores.Source(body.volume(), body.backup().orElse(""), body.acceptLoss());
    Volume into = body.into() != null ? volume(body.into()) : null;
    Restores.Begun begun =
        into == null
            ? backups
                .restores()
                .begin(order, source, body.as() != null ? new VolumeName(body.as()) : null)
            : backups
                .restores()
                .beginInto(order, source, into, () -> consumers.vacate(into, isForced));
    concerns(exchange, begun.job());
    BackupIndex.Entry from = new BackupIndex.Entry(begun.backup().name(), begun.backup());
    exchange.accepted(
        begun.job().operation(),
        new BackupJobView(
            BackupOperations.operation(begun.job()),
            Objects.toString(begun.before(), null),
            begun.warnings(),
            views.backup(exchange.path("target"), from)));
  }

  private void planRestores(Exchange exchange) {
    String target = exchange.path("target");
    List<RestorePlan.Step> steps =
        backups
            .restores()
            .plan(target, LabelRequests.selector(exchange), exchange.flag("acceptLoss"));
    exchange.answer(
        new RestorePlanView(steps.stream().map(step -> views.step(target, step)).toList()));
  }

  private void verify(Exchange exchange) {
    BackupVerifyRequest body = exchange.body(BackupVerifyRequest.class);
    String volume =
        body.backup().isPresent()
            ? RequestBody.required(body.volume().orElse(null), "volume")
            : body.volume().orElse("");
    accepted(
        exchange,
        backups.verify(
            order(BackupJob.Kind.VERIFY, exchange, rate(body.bytesPerSecond()), false),
            volume,
            body.backup().orElse("")));
  }

  private void collect(Exchange exchange) {
    exchange.expectNoFields();
    accepted(exchange, backups.collect(order(BackupJob.Kind.COLLECT, exchange, 0, false)));
  }

  private void expire(Exchange exchange) {
    ExpirationRequest body = exchange.body(ExpirationRequest.class);
    Duration olderThan = Durations.parse(body.olderThan());
    boolean includesManual = body.includeManual();
    boolean isDryRun = body.dryRun();
    DeletedVolumeBackups deleted = backups.ofDeletedVolumes();
    DeletedVolumeBackups.Expired expired =
        isDryRun
            ? deleted.preview(exchange.path("target"), olderThan, includesManual)
            : deleted.expire(
                order(BackupJob.Kind.COLLECT, exchange, 0, false), olderThan, includesManual);
    exchange.answer(BackupViews.expired(expired, isDryRun));
  }

  private void schedule(Exchange exchange) {
    BackupScheduleRequest body = exchange.body(BackupScheduleRequest.class);
    if (Stream.of(body.volume(), body.serviceClass(), body.label()).filter(Objects::nonNull).count()
        != 1) {
      throw new Problem(422, "name one of a volume, a service class or a label");
    }
    BackupSchedule.Scope scope = BackupSchedule.Scope.LABEL;
    String selector;
    if (body.volume() != null) {
      scope = BackupSchedule.Scope.VOLUME;
      selector = volume(body.volume()).id().toString();
    } else if (body.serviceClass() != null) {
      scope = BackupSchedule.Scope.CLASS;
      selector = VolumeProperties.serviceClass(body.serviceClass());
    } else {
      selector = LabelSelector.parse(Objects.requireNonNull(body.label())).toString();
    }
    List<RetentionRule> rules =
        body.rules().stream()
            .map(
                rule ->
                    new RetentionRule(
                        Interval.parse(rule.every()), rule.keep(), rule.start().parsed()))
            .toList();
    boolean skipsVerification = body.verifyEvery().orElse("").equalsIgnoreCase("never");
    Interval verifyEvery =
        skipsVerification ? null : body.verifyEvery().map(Interval::parse).orElse(null);
    BackupSchedule schedule =
        new BackupSchedule(
            exchange.path("target"),
            scope,
            selector,
            rules,
            verifyEvery,
            rate(body.bytesPerSecond()),
            clock.instant(),
            body.prune(),
            skipsVerification);
    exchange.answer(
        backups
            .schedule(schedule)
            .map(old -> views.schedule(schedule.replacing(old)).replacing(views.schedule(old)))
            .orElseGet(() -> views.schedule(schedule)));
  }

  private void acceptLoss(Exchange exchange) {
    List<BackupJob> begun = backups.acceptLoss(volume(exchange.path("volume")), user(exchange));
    exchange.answer(new BackupJobList(BackupViews.jobs(begun)));
  }

  private static String user(Exchange exchange) {
    String user = exchange.caller().name();
    return user.isEmpty() ? "anonymous" : user;
  }

  private void removeSchedule(Exchange exchange) {
    String id = exchange.path("id");
    backups.schedules().stream()
        .filter(schedule -> schedule.id().equals(id))
        .map(schedule -> views.schedule(schedule).scope().volume())
        .forEach(volume -> exchange.concerns(Objects.toString(volume, "")));
    backups.removeSchedule(id);
    exchange.done();
  }

  private void promote(Exchange exchange) {
    exchange.expectNoFields();
    Volume volume = volume(exchange.path("volume"));
    backups.restores().standby(volume);
    Optional<BackupJob> update =
        exchange.flag("now") ? Optional.empty() : backups.restores().catchUp(volume);
    if (update.isPresent()) {
      accepted(exchange, update.get());
    } else {
      exchange.answer(views.promoted(backups.restores().promote(volume, exchange.flag("force"))));
    }
  }

  private void cancel(Exchange exchange) {
    backups.job(exchange.path("id")).ifPresent(job -> concerns(exchange, job));
    backups.cancel(exchange.path("id"));
    exchange.done();
  }

  private BackupJob.Order order(
      BackupJob.Kind kind, Exchange exchange, long rate, boolean skipsDamage) {
    return new BackupJob.Order(
        kind, exchange.path("target"), user(exchange), clock.instant(), rate, skipsDamage);
  }

  private static long rate(long rate) {
    if (rate > 0 && rate < MIN_RATE) {
      throw new Problem(422, "a rate is at least " + new ByteSize(MIN_RATE) + "/s");
    }
    return rate;
  }

  private Volume volume(String name) {
    return catalog
        .find(new VolumeName(name))
        .filter(volume -> !volume.isDeleted())
        .orElseThrow(
            () ->
                new Problem(
                    404, "there is no volume '" + name + "'; 'sandrift volume list' shows all"));
  }

  private static void concerns(Exchange exchange, BackupJob job) {
    job.parts().forEach(part -> exchange.concerns(part.name()));
  }

  private static void accepted(Exchange exchange, BackupJob job) {
    concerns(exchange, job);
    exchange.accepted(
        job.operation(), new BackupJobView(BackupOperations.operation(job), null, List.of(), null));
  }
}
