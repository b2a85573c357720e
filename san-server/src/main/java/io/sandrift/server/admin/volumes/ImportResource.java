package io.sandrift.server.admin.volumes;

import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.Attachment;
import io.sandrift.server.iscsi.access.ImportMark;
import io.sandrift.server.iscsi.access.ImportMarks;
import io.sandrift.server.iscsi.access.MarkRules;
import io.sandrift.volume.api.volumes.ImportInitiatorRequest;
import io.sandrift.volume.api.volumes.ImportRequest;
import io.sandrift.volume.api.volumes.ImportView;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.text.Words;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Serves {@code /v1/volumes/{name}/import}: sets, shows and clears the mark that flags a volume as
 * incomplete while an import writes to it. Hosts can't use the volume until the mark is cleared.
 */
public final class ImportResource implements AdminResource {

  private static final String PATH = "/v1/volumes/{name}/import";
  private static final int MAX_SOURCE_LENGTH = 1024;

  /** Knows who is logged in to volumes. */
  @FunctionalInterface
  public interface VolumeSessions {
    /**
     * Returns the initiator's name for each session.
     *
     * @throws Problem 409 unless all servers answer
     */
    List<String> clientsOf(Volume volume);
  }

  private final VolumeCatalog catalog;
  private final Function<VolumeId, Optional<Volume>> known;
  private final Lineages lineages;
  private final ImportMarks marks;
  private final AccessLists lists;
  private final VolumeSessions sessions;
  private final ZooKeeperStatus coordination;
  private final InstantSource clock;

  /**
   * @param known finds a volume, and doesn't ask ZooKeeper
   */
  public ImportResource(
      VolumeCatalog catalog,
      Function<VolumeId, Optional<Volume>> known,
      Lineages lineages,
      ImportMarks marks,
      AccessLists lists,
      VolumeSessions sessions,
      ZooKeeperStatus coordination,
      InstantSource clock) {
    this.catalog = catalog;
    this.known = known;
    this.lineages = lineages;
    this.marks = marks;
    this.lists = lists;
    this.sessions = sessions;
    this.coordination = coordination;
    this.clock = clock;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .get(PATH, Role.VIEWER.orPrefix(), this::show)
        .put(PATH, Role.OPERATOR.orPrefix(), this::begin)
        .put(PATH + "/initiator", Role.OPERATOR.orPrefix(), this::admit)
        .delete(PATH, Role.OPERATOR.orPrefix(), this::end);
  }

  /** The mark of an incomplete volume, without asking ZooKeeper. */
  public Optional<ImportView> markOf(Volume volume) {
    return marks.cached(volume.id()).map(ImportResource::view);
  }

  /** The cluster's other warnings, and one that names the incomplete volumes. */
  public List<String> warningsAfter(List<String> others) {
    return Stream.concat(others.stream(), warnings().stream()).toList();
  }

  private List<String> warnings() {
    List<String> names =
        marks.cached().keySet().stream()
            .filter(id -> marks.cached(id).filter(ImportMark::isOfStandby).isEmpty())
            .flatMap(id -> known.apply(id).stream())
            .filter(volume -> !volume.isDeleted())
            .map(volume -> volume.name().value())
            .sorted()
            .toList();
    return names.isEmpty()
        ? List.of()
        : List.of(
            "incomplete, and closed to hosts until an import ends: "
                + Words.listed(names)
                + "; see 'sandrift volume show "
                + names.get(0)
                + "'");
  }

  private void show(Exchange exchange) {
    exchange.answer(
        marks.read(volume(exchange).id()).map(ImportResource::view).orElse(ImportView.NONE));
  }

  private void begin(Exchange exchange) {
    Volume volume = volume(exchange);
    ImportRequest body = exchange.body(ImportRequest.class);
    String source = body.source();
    String initiator = initiator(body.initiator());
    Optional<ImportMark> before = marks.read(volume.id());
    requireOverwritable(volume, before);
    volume.requireUnprotected("overwritten");
    // A refusal must not close the volume, even briefly: a host may be reconnecting.
    requireNoHosts(volume, initiator);
    if (source.length() > MAX_SOURCE_LENGTH) {
      throw new Problem(422, "source has more than " + MAX_SOURCE_LENGTH + " characters");
    }
    ImportMark mark =
        new ImportMark(
            UUID.randomUUID().toString(),
            volume.name(),
            source,
            clock.instant().truncatedTo(ChronoUnit.SECONDS),
            initiator,
            lineages.read(volume.lineage()).number());
    marks.update(
        volume.id(),
        earlier -> {
          requireOverwritable(volume, earlier);
          return Optional.of(earlier.map(mark::after).orElse(mark));
        });
    try {
      // The mark keeps out later logins, but a host may have come since the first check.
      requireNoHosts(volume, initiator);
    } catch (RuntimeException e) {
      marks.update(
          volume.id(),
          now -> now.filter(its -> its.id().equals(mark.id())).isPresent() ? before : now);
      throw e;
    }
    if (body.damaged()) {
      lineages.setDamaged(volume, true);
    }
    exchange.answer(view(mark));
  }

  /** An attached host counts even without a session, since it may return with its cache. */
  private void requireNoHosts(Volume volume, String importer) {
    lists.catchUp();
    Optional<Attachment> attached = lists.of(volume.id()).attachments().all().stream().findFirst();
    if (attached.isPresent()) {
      throw new Problem(
          409,
          "volume-in-use",
          "volume '%1$s' is attached to host '%2$s'; detach it there first, or for a dead host run 'sandrift attachment delete %1$s %2$s'"
              .formatted(volume.name(), attached.get().host()));
    }
    List<String> hosts =
        new ArrayList<>(sessions.clientsOf(volume).stream().map(IscsiName::normalised).toList());
    // The importing command has logged in already, with a pass or else under the name it gives.
    if (!hosts.removeIf(client -> lists.isPass(volume.id(), client))) {
      hosts.remove(importer);
    }
    if (!hosts.isEmpty()) {
      throw new Problem(
          409,
          "volume-in-use",
          "volume '%s' is in use by %s; unmount it and log out there first"
              .formatted(volume.name(), Words.listed(Set.copyOf(hosts))));
    }
  }

  private void admit(Exchange exchange) {
    Volume volume = volume(exchange);
    String initiator = initiator(exchange.body(ImportInitiatorRequest.class).initiator());
    exchange.answer(
        marks
            .update(
                volume.id(),
                mark -> {
                  requireOverwritable(volume, mark);
                  return mark.map(its -> its.withInitiator(initiator));
                })
            .map(ImportResource::view)
            .orElseThrow(
                () ->
                    new Problem(409, "volume '" + volume.name() + "' has no import in progress")));
  }

  private void end(Exchange exchange) {
    Volume volume = volume(exchange);
    Optional<String> id = exchange.parameter("id");

    Optional<ImportMark> left =
        marks.update(
            volume.id(),
            mark -> {
              MarkRules.require(volume.name(), mark, MarkRules.Action.ABANDON);
              return mark.filter(its -> id.isPresent() && !its.id().equals(id.get()));
            });
    if (left.isPresent()) {
      throw new Problem(
          409,
          "another import into volume '"
              + volume.name()
              + "' began meanwhile, so it may hold parts of both; import again, alone");
    }
    exchange.done();
  }

  private static void requireOverwritable(Volume volume, Optional<ImportMark> mark) {
    MarkRules.require(volume.name(), mark, MarkRules.Action.OVERWRITE);
  }

  private static String initiator(String name) {
    return Problem.checked(422, () -> IscsiName.normalised(new IscsiName(name).value()));
  }

  private Volume volume(Exchange exchange) {
    coordination.require();
    return VolumesResource.find(exchange, catalog);
  }

  private static ImportView view(ImportMark mark) {
    return new ImportView(true, mark.id(), mark.source(), mark.began(), mark.initiator());
  }
}
