package io.sandrift.server.admin.snapshots;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.Snapshot;
import io.sandrift.server.admin.sessions.Detachments;
import io.sandrift.server.admin.volumes.LabelRequests;
import io.sandrift.server.admin.volumes.LineageLookup;
import io.sandrift.server.backup.InPlaceRestore;
import io.sandrift.server.hosting.ServedVolumes;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.server.hosting.snapshot.Hold;
import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.iscsi.access.ImportMark;
import io.sandrift.server.iscsi.access.ImportMarks;
import io.sandrift.server.iscsi.access.MarkRules;
import io.sandrift.volume.api.snapshots.ChangeList;
import io.sandrift.volume.api.snapshots.RollbackView;
import io.sandrift.volume.api.snapshots.SnapshotList;
import io.sandrift.volume.api.snapshots.SnapshotRequest;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.catalog.LabelSelector;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.DamageMarks;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.listing.Slice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/snapshots}: takes, lists, compares, publishes and deletes snapshots, and rolls
 * volumes back.
 */
public final class SnapshotsResource implements AdminResource {

  private static final String ALL = "/v1/snapshots";
  private static final String ONE = ALL + "/{snapshot}";

  /** How long a request waits for this server to present a target, or take it away. */
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

  /** Who has a volume or its snapshots in use: sessions, attached hosts, imports and restores. */
  public record Consumers(TargetSessions mounts, Detachments detachments, ImportMarks imports) {

    /**
     * Prepares for a change of all of a volume's data.
     *
     * @param isForced whether attachments end, and the caller will cut the sessions off
     * @throws Problem 409 if hosts have the volume, unless forced
     */
    public void vacate(Volume volume, boolean isForced) {
      if (isForced) {
        detachments.detachAll(volume);
      } else {
        detachments.requireNone(
            volume,
            "detach it first, as with 'sandrift host detach' on the host; for a dead host, repeat with --force (force=true in a request)");
        mounts.requireNone(volume);
      }
    }
  }

  private final Snapshots snapshots;
  private final SnapshotSpaceCheck spaceCheck;
  private final LineageLookup lineageLookup;
  private final SnapshotSizes sizes;
  private final ServedVolumes served;
  private final Consumers consumers;
  private final ZooKeeperStatus coordination;

  public SnapshotsResource(
      Snapshots snapshots,
      SnapshotSpaceCheck spaceCheck,
      LineageLookup lineageLookup,
      SnapshotSizes sizes,
      ServedVolumes served,
      Consumers consumers,
      ZooKeeperStatus coordination) {
    this.spaceCheck = spaceCheck;
    this.snapshots = snapshots;
    this.lineageLookup = lineageLookup;
    this.sizes = sizes;
    this.served = served;
    this.consumers = consumers;
    this.coordination = coordination;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("snapshots", ALL)
        .get(ALL, Role.VIEWER.orPrefix(), this::list)
        .post(ALL, Role.OPERATOR.orPrefix(), this::take)
        .get(ONE, Role.VIEWER.orPrefix(), this::show)
        .delete(ONE, Role.ADMIN.orPrefix(), this::delete)
        .put(ONE + "/labels", Role.OPERATOR.orPrefix(), this::label)
        .get(ONE + "/changes", Role.VIEWER.orPrefix(), this::changes)
        .get("/v1/volumes/{name}/changes", Role.VIEWER.orPrefix(), this::changesUntilNow)
        .put(ONE + "/target", Role.OPERATOR.orPrefix(), this::publish)
        .delete(ONE + "/target", Role.OPERATOR.orPrefix(), this::unpublish)
        .post(ONE + "/rollback", Role.ADMIN.orPrefix(), this::rollBack);
  }

  private void list(Exchange exchange) {
    coordination.require();
    List<Snapshot> found =
        exchange
            .parameter("volume")
            .map(lineageLookup::snapshotsOf)
            .orElseGet(lineageLookup::snapshots);
    boolean isOnlyKept = exchange.flag("volumeDeleted");
    LabelSelector selector = LabelRequests.selector(exchange);
    Function<Snapshot, Labels> labels = labelsOf(found);
    Function<Snapshot, SnapshotName> names = lineageLookup.shownNames(found);
    SnapshotResponseViews views = views(exchange);
    List<Snapshot> matching =
        found.stream()
            .filter(each -> exchange.caller().sees(each.volume().name()))
            .filter(each -> !isOnlyKept || each.volume().isDeleted())
            .filter(each -> selector.matches(labels.apply(each)))
            .toList();
    Slice<Snapshot> page = exchange.page().slice(matching, Snapshot::key);
    exchange.answer(
        new SnapshotList(
            page.elements().stream()
                .map(each -> views.of(each, names.apply(each), labels.apply(each), null))
                .toList(),
            matching.size(),
            page.next().isEmpty() ? null : page.next()));
  }

  private void take(Exchange exchange) {
    coordination.require();
    SnapshotRequest body = exchange.body(SnapshotRequest.class);
    List<SnapshotName> names = names(body.names());
    snapshots.take(
        names,
        "",
        LabelRequests.given(body.labels()),
        volume -> {
          requireNoHelperName(names, volume);
          spaceCheck.require(volume);
        },
        volume ->
            names.stream()
                .filter(name -> name.volume().equals(volume.name()))
                .forEach(
                    name ->
                        MarkRules.requireSnapshotAllowed(
                            name, consumers.imports().read(volume.id()))));
    List<SnapshotView> taken = names.stream().map(this::brief).toList();
    exchange.created(ALL + "/" + names.get(0), new SnapshotList(taken, null, null));
  }

  /** The sweeper would delete such a snapshot. */
  private static void requireNoHelperName(List<SnapshotName> names, Volume volume) {
    for (SnapshotName name : names) {
      if (name.volume().equals(volume.name()) && Holds.isHelperName(name.name(), volume.id())) {
        throw new Problem(
            422, "'clone-' and another volume's id name a helper snapshot; choose another name");
      }
    }
  }

  private void show(Exchange exchange) {
    Snapshot snapshot = find(exchange);
    Integer sessions =
        snapshot.point().isPublished() ? consumers.mounts().count(snapshot.targetName()) : null;
    exchange.answer(view(snapshot, views(exchange), sessions));
  }

  private void label(Exchange exchange) {
    Snapshot snapshot = find(exchange);
    JsonNode changes = LabelRequests.changes(exchange);
    try {
      Labels before = labelsOf(List.of(snapshot)).apply(snapshot);
      exchange.changed(before.json(), snapshots.lineages().label(snapshot.name(), changes).json());
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    }
    exchange.answer(brief(snapshot.name()));
  }

  private void delete(Exchange exchange) {
    Snapshot snapshot = findUnmounted(exchange);
    snapshots.holds().requireNone(snapshot.volume(), snapshot.point(), Hold::refusesDeletion);
    if (exchange.flag("dryRun")) {
      exchange.answer(view(snapshot, views(exchange), null));
      return;
    }
    if (snapshot.point().isPublished()) {
      setPublished(snapshot, false);
    }
    snapshots.delete(snapshot.name());
    exchange.done();
  }

  private void changes(Exchange exchange) {
    Snapshot to = find(exchange);
    answer(exchange, snapshots.changes(since(exchange, to.volume()), to.name(), offset(exchange)));
  }

  private void changesUntilNow(Exchange exchange) {
    coordination.require();
    Volume volume = lineageLookup.volume(exchange.path("name"));
    answer(exchange, snapshots.changesUntilNow(since(exchange, volume), volume, offset(exchange)));
  }

  private @Nullable SnapshotName since(Exchange exchange, Volume to) {
    Optional<Snapshot> since = exchange.parameter("since").map(lineageLookup::snapshot);
    if (since.isPresent() && !since.get().volume().lineage().equals(to.lineage())) {
      throw new Problem(
          422,
          "'%s' and '%s' share no past; name snapshots of one volume, or of its clones"
              .formatted(since.get().name(), to.name()));
    }
    return since.map(Snapshot::name).orElse(null);
  }

  private static void answer(Exchange exchange, ChangedRanges changes) {
    List<ChangeList.Range> ranges =
        changes.ranges().stream()
            .map(range -> new ChangeList.Range(range.offset(), range.length(), range.isZero()))
            .toList();
    exchange.answer(new ChangeList(ranges, changes.next() < 0 ? null : changes.next()));
  }

  private void publish(Exchange exchange) {
    Snapshot snapshot = find(exchange);
    exchange.expectNoFields();
    setPublished(snapshot, true);
    exchange.answer(brief(snapshot.name()));
  }

  private void unpublish(Exchange exchange) {
    Snapshot snapshot = findUnmounted(exchange);
    setPublished(snapshot, false);
    exchange.answer(brief(snapshot.name()));
  }

  private void rollBack(Exchange exchange) {
    Snapshot snapshot = find(exchange);
    SnapshotName to = snapshot.name();
    exchange.expectNoFields();
    boolean keeps = exchange.parameter("keep").isEmpty() || exchange.flag("keep");
    snapshot.volume().requireLive().requireUnprotected("rolled back");
    boolean isDamaged =
        snapshots.lineages().isDamaged(snapshot.volume().lineage(), snapshot.point());
    if (isDamaged && !exchange.flag("acceptLoss")) {
      throw DamageMarks.refusal(to);
    }
    Optional<ImportMark> seen = consumers.imports().read(snapshot.volume().id());
    MarkRules.require(
        to.volume(),
        seen.filter(mark -> !InPlaceRestore.isUndoneBy(mark, snapshot.point())),
        MarkRules.Action.OVERWRITE);
    boolean isForced = exchange.flag("force");
    consumers.vacate(snapshot.volume(), isForced);
    boolean isHalfRestored =
        InPlaceRestore.stop(consumers.imports(), snapshot.volume(), snapshot.point());
    if (seen.isPresent()
        && keeps
        && !isHalfRestored
        && seen.get().kind() != ImportMark.Kind.CLOSING) {
      // The snapshot of the state before will have half of an import.
      snapshots.lineages().setDamaged(snapshot.volume(), true);
    }
    Optional<String> expected =
        (isHalfRestored ? consumers.imports().read(snapshot.volume().id()) : seen)
            .map(ImportMark::id);
    Optional<SnapshotPoint> before =
        snapshots.rollBack(
            to, keeps && !isHalfRestored, volume -> requireStillFree(volume, expected, isForced));
    consumers.imports().rolledBack(snapshot.volume().id(), snapshot.point().number());
    SnapshotView kept =
        before.map(point -> brief(new SnapshotName(to.volume(), point.name()))).orElse(null);
    exchange.answer(new RollbackView(to.volume().value(), to.toString(), isDamaged, kept));
  }

  /**
   * Checks again that the volume is unused. A rollback may wait for seconds, during which a
   * restore, an import or a host can take the volume.
   */
  private void requireStillFree(Volume volume, Optional<String> importId, boolean isForced) {
    if (!consumers.imports().read(volume.id()).map(ImportMark::id).equals(importId)) {
      throw new LineageException(
          LineageException.Reason.REFUSED,
          "an import or a restore of volume '%s' has just begun or ended; look at it, and repeat"
              .formatted(volume.name()));
    }
    if (!isForced) {
      consumers.vacate(volume, false);
    }
  }

  private void setPublished(Snapshot snapshot, boolean isPublished) {
    snapshots.publish(snapshot.name(), isPublished);
    served.awaitPublished(snapshot.name(), isPublished, SETTLE_TIMEOUT);
  }

  private Snapshot find(Exchange exchange) {
    coordination.require();
    return lineageLookup.snapshot(exchange.path("snapshot"));
  }

  /** The snapshot that the path names, if its target may go. */
  private Snapshot findUnmounted(Exchange exchange) {
    Snapshot snapshot = find(exchange);
    if (!exchange.flag("force") && snapshot.point().isPublished()) {
      consumers.mounts().requireNone(snapshot);
    }
    return snapshot;
  }

  private SnapshotResponseViews views(Exchange exchange) {
    boolean hasSizes = exchange.parameter("sizes").isEmpty() || exchange.flag("sizes");
    return new SnapshotResponseViews(served, snapshots, hasSizes ? sizes.forOneRequest() : null);
  }

  /** Describes the snapshot's current state, without sizes. */
  private SnapshotView brief(SnapshotName name) {
    return view(
        lineageLookup.snapshot(name.toString()),
        new SnapshotResponseViews(served, snapshots, null),
        null);
  }

  private SnapshotView view(
      Snapshot snapshot, SnapshotResponseViews views, @Nullable Integer sessions) {
    return views.of(
        snapshot,
        lineageLookup.shownNames(List.of(snapshot)).apply(snapshot),
        labelsOf(List.of(snapshot)).apply(snapshot),
        sessions);
  }

  private Function<Snapshot, Labels> labelsOf(List<Snapshot> found) {
    return snapshots.lineages().labels().readAll(found, Snapshot::volume, Snapshot::point);
  }

  private static List<SnapshotName> names(List<String> names) {
    if (names.isEmpty() || Set.copyOf(names).size() < names.size()) {
      throw new Problem(422, "name at least one snapshot, such as db:monday, and each once");
    }
    return Problem.checked(422, () -> names.stream().map(SnapshotName::parse).toList());
  }

  private static long offset(Exchange exchange) {
    String text = exchange.parameter("offset").orElse("0");
    if (!text.matches("[0-9]{1,18}")) {
      throw new Problem(
          400,
          "parameter offset is '" + Exchange.shortened(text) + "'; expected 0, or a nextOffset");
    }
    return Long.parseLong(text);
  }
}
