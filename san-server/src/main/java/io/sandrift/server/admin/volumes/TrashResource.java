package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.NamedLineage;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.hosting.trash.Trash;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.volume.api.volumes.PurgeView;
import io.sandrift.volume.api.volumes.TrashRestoreRequest;
import io.sandrift.volume.api.volumes.TrashView;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeStatus;
import io.sandrift.volume.catalog.VolumeTransitions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Serves {@code /v1/trash}: lists, restores and purges deleted volumes. */
public final class TrashResource implements AdminResource {
  private static final String ALL = "/v1/trash";
  private static final String ONE = ALL + "/{volume}";

  private final Trash trash;
  private final VolumeTransitions transitions;
  private final AccessLists access;
  private final LineageLookup lineageLookup;
  private final UsageQuery usageQuery;
  private final Function<Volume, VolumeView> views;
  private final ZooKeeperStatus coordination;

  /**
   * @param views see {@link VolumeViews#settledView}
   */
  public TrashResource(
      Trash trash,
      VolumeTransitions transitions,
      AccessLists access,
      LineageLookup lineageLookup,
      UsageQuery usageQuery,
      Function<Volume, VolumeView> views,
      ZooKeeperStatus coordination) {
    this.trash = trash;
    this.transitions = transitions;
    this.access = access;
    this.lineageLookup = lineageLookup;
    this.usageQuery = usageQuery;
    this.views = views;
    this.coordination = coordination;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("trash", ALL)
        .get(ALL, Role.VIEWER, this::list)
        .delete(ALL, Role.ADMIN, this::empty)
        .delete(ONE, Role.ADMIN, this::purge)
        .post(ONE + "/restore", Role.ADMIN, this::restore);
  }

  private void list(Exchange exchange) {
    List<Volume> volumes =
        exchange.parameter("volume").map(this::matching).orElseGet(this::newestFirst);
    Map<VolumeId, UsageQuery.Share> usage =
        usageQuery.totals(volumes.stream().map(Volume::lineage).toList());
    List<TrashView.Entry> entries =
        volumes.stream()
            .map(
                volume ->
                    view(
                        volume,
                        lineageLookup.ofListed(volume),
                        Objects.requireNonNull(usage.get(volume.lineage()))))
            .toList();
    exchange.answer(new TrashView(trash.retention().toSeconds(), entries));
  }

  private static TrashView.Entry view(Volume volume, NamedLineage family, UsageQuery.Share usage) {
    VolumeStatus.Deletion deletion = volume.deletion();
    return new TrashView.Entry(
        deletion.name().value(),
        volume.id().toString(),
        volume.name().value(),
        volume.sizeBytes(),
        deletion.at(),
        Objects.requireNonNull(deletion.trashedUntil()),
        family.snapshotsOf(volume).size(),
        deletion.keepsSnapshots(),
        family.volumes().size() == 1 ? usage.allocatedBytes() : null,
        volume.labels().values());
  }

  private void restore(Exchange exchange) {
    TrashRestoreRequest body = exchange.body(TrashRestoreRequest.class);
    Volume volume = find(exchange).get(0);
    VolumeName name =
        body.as() != null ? VolumesResource.newName(body.as()) : volume.deletion().name();
    VolumeDeletions.dropAttachments(access, volume);
    Volume restored = transitions.restore(volume, name);
    exchange.context().header("Location", "/v1/volumes/" + name);
    exchange.answer(views.apply(restored));
  }

  private void purge(Exchange exchange) {
    List<Volume> found = find(exchange);
    if (found.size() > 1) {
      throw new Problem(
          409,
          "ambiguous-name",
          "the trash has %d volumes named '%s'; give the id of one, which 'sandrift trash list' shows"
              .formatted(found.size(), found.get(0).deletion().name()));
    }
    if (!trash.purge(found.get(0), exchange.caller().name() + " asked for it")) {
      throw new Problem(
          404, "volume '" + found.get(0).deletion().name() + "' has just left the trash");
    }
    exchange.answer(new PurgeView(1));
  }

  private void empty(Exchange exchange) {
    int purged = 0;
    List<Volume> all = newestFirst();
    List<Volume> unheld = trash.unheld(all);
    // The first held volume ends the request with its refusal, so the others go before it.
    for (Volume volume : Stream.concat(unheld.stream(), all.stream()).distinct().toList()) {
      exchange.concerns(volume.deletion().name().value());
      purged += trash.purge(volume, exchange.caller().name() + " has emptied the trash") ? 1 : 0;
    }
    exchange.answer(new PurgeView(purged));
  }

  /** At least one, the newest first. */
  private List<Volume> find(Exchange exchange) {
    String text = exchange.path("volume");
    List<Volume> found = matching(text);
    if (found.isEmpty()) {
      throw new Problem(
          404,
          "the trash has no volume '%s'; 'sandrift trash list' shows what it has"
              .formatted(Exchange.shortened(text)));
    }
    exchange.concerns(found.get(0).deletion().name().value());
    return found;
  }

  private List<Volume> matching(String text) {
    return newestFirst().stream()
        .filter(
            volume ->
                Stream.of(volume.id(), volume.name(), volume.deletion().name())
                    .anyMatch(each -> each.toString().equals(text)))
        .toList();
  }

  private List<Volume> newestFirst() {
    coordination.require();
    List<Volume> volumes = new ArrayList<>(trash.list());
    Collections.reverse(volumes);
    return volumes;
  }
}
