package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.ListRequest;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.query.NamedLineage;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.admin.query.Views;
import io.sandrift.server.hosting.ServedVolumes;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.listing.Slice;
import io.sandrift.volume.redundancy.Redundancy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Builds the admin API's JSON for volumes, with usage and redundancy gathered from the servers. It
 * can first wait for a recent change to take effect.
 */
public final class VolumeViews {

  /** How long a request waits for this server to serve, or forget, what it changed. */
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

  /** How long a creation waits for the further copies; they are made all the same. */
  private static final Duration COPIES_TIMEOUT = Duration.ofSeconds(15);

  /** After so long a new volume is opened, so that it doesn't wait behind a rebuild of others. */
  private static final Duration OPEN_AFTER = Duration.ofSeconds(2);

  /** Fields that another feature adds to the views of volumes. */
  @FunctionalInterface
  public interface MoreFields {
    /** Called once for all volumes of an answer; may ask other servers. */
    Function<Volume, ObjectNode> of(List<Volume> volumes);
  }

  private final ServedVolumes served;
  private final UsageQuery usageQuery;
  private final RedundancyQuery redundancies;
  private final LineageLookup lineageLookup;
  private final ServiceClassTypoCheck classes;
  private final MoreFields more;
  private final VolumeDiskQuery places;
  private final Function<Volume, List<String>> warnings;

  /**
   * @param warnings for the answers to requests that provision more space
   */
  public VolumeViews(
      ServedVolumes served,
      UsageQuery usageQuery,
      RedundancyQuery redundancies,
      LineageLookup lineageLookup,
      ServiceClassTypoCheck classes,
      MoreFields more,
      VolumeDiskQuery places,
      Function<Volume, List<String>> warnings) {
    this.served = served;
    this.usageQuery = usageQuery;
    this.redundancies = redundancies;
    this.lineageLookup = lineageLookup;
    this.classes = classes;
    this.more = more;
    this.places = places;
    this.warnings = warnings;
  }

  /** The page of volumes that the request selects. */
  ObjectNode page(Exchange exchange, Supplier<List<Volume>> all) {
    VolumeSelection selection =
        Problem.checked(400, () -> new VolumeSelection(exchange, usageQuery, redundancies));
    List<Volume> volumes = all.get();
    Function<Volume, NamedLineage> familyOf = lineageLookup::ofListed;
    List<Volume> matching =
        selection.matching(volumes.stream().filter(each -> !each.isDeleted()).toList());
    Slice<Volume> page = selection.page(matching, familyOf, more);
    RedundancyQuery.Poll survey = redundancies.poll(page.elements());
    Function<Volume, ObjectNode> moreOf = more.of(page.elements());
    Map<VolumeId, UsageQuery.Share> totals =
        usageQuery.totals(page.elements().stream().map(Volume::id).toList());
    return ListRequest.answer(
        "volumes",
        page,
        matching.size(),
        volume ->
            view(
                    volume,
                    familyOf.apply(volume),
                    survey,
                    Objects.requireNonNull(totals.get(volume.id())))
                .setAll(moreOf.apply(volume)));
  }

  /** Waits until this server has applied the volume's last change. */
  void settle(Volume volume) {
    served.awaitOnline(volume, SETTLE_TIMEOUT);
  }

  void awaitCopies(Volume volume) {
    Predicate<Redundancy> areMade = now -> now.isComplete() || !now.hasEnoughServers();
    if (!redundancies.await(volume, areMade, OPEN_AFTER)) {
      redundancies.open(volume);
      redundancies.await(volume, areMade, COPIES_TIMEOUT.minus(OPEN_AFTER));
    }
  }

  ObjectNode viewWithWarnings(Volume volume) {
    ObjectNode view = view(volume);
    warnings.apply(volume).forEach(warning -> view.withArray("warnings").add(warning));
    return view;
  }

  ObjectNode withClassWarning(ObjectNode view, Volume volume, RequestBody asked) {
    if (asked.has("serviceClass")) {
      classes.warningFor(volume).ifPresent(warning -> view.withArray("warnings").add(warning));
    }
    return view;
  }

  /** A volume's view, once this server has applied its last change. */
  public ObjectNode settledView(Volume volume) {
    settle(volume);
    return view(volume);
  }

  /** The view, and the disks of its copies. A silent server isn't waited for twice. */
  ObjectNode viewWithPlaces(Volume volume) {
    Map<ServerId, UsageQuery.Share> shares = usageQuery.of(volume.id());
    List<ServerId> answering =
        shares.entrySet().stream()
            .filter(each -> each.getValue().missing().isEmpty())
            .map(Map.Entry::getKey)
            .toList();
    return view(volume, shares).setAll(places.of(volume, answering));
  }

  ObjectNode view(Volume volume) {
    return view(volume, usageQuery.of(volume.id()));
  }

  private ObjectNode view(Volume volume, Map<ServerId, UsageQuery.Share> shares) {
    return view(
            volume,
            lineageLookup.of(volume),
            redundancies.poll(List.of(volume)),
            UsageQuery.total(shares.values()))
        .setAll(more.of(List.of(volume)).apply(volume));
  }

  private ObjectNode view(
      Volume volume, NamedLineage family, RedundancyQuery.Poll survey, UsageQuery.Share total) {
    ServedVolumes.Served here = served.served(volume.id());
    ObjectNode view = Views.volume(volume, here, total);
    long most = family.lineage().points().isEmpty() ? volume.sizeBytes() : Long.MAX_VALUE;
    survey
        .of(volume)
        .ifPresent(
            redundancy ->
                view.put("online", here.online() && redundancy.isServed())
                    .put("dataBytes", Math.min(most, redundancy.dataBytes(total.allocatedBytes())))
                    .<ObjectNode>set("servers", Views.primaries(redundancy))
                    .set(
                        "redundancy",
                        Views.redundancy(redundancy, redundancies.advice(redundancy))));
    return Views.withFamily(view, volume, family);
  }
}
