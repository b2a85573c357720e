package io.sandrift.server.admin.volumes;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.query.NamedLineage;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.admin.query.Views;
import io.sandrift.server.hosting.ServedVolumes;
import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.volumes.PropertiesView;
import io.sandrift.volume.api.volumes.VolumeList;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.CompressionMode;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.listing.Slice;
import io.sandrift.volume.redundancy.Redundancy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Builds the admin API's views of volumes, with usage and redundancy gathered from the servers. It
 * can first wait for a recent change to take effect.
 */
public final class VolumeViews {

  /** How long a request waits for this server to serve, or forget, what it changed. */
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

  /** How long a creation waits for the further copies; they are made all the same. */
  private static final Duration COPIES_TIMEOUT = Duration.ofSeconds(15);

  /** After so long a new volume is opened, so that it doesn't wait behind a rebuild of others. */
  private static final Duration OPEN_AFTER = Duration.ofSeconds(2);

  /** Fields that other features add to the views of volumes. */
  @FunctionalInterface
  public interface MoreFields {
    /** Called once for all volumes of an answer; may ask other servers. */
    Function<Volume, VolumeView.Features> of(List<Volume> volumes);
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
  VolumeList page(Exchange exchange, Supplier<List<Volume>> all) {
    VolumeSelection selection =
        Problem.checked(400, () -> new VolumeSelection(exchange, usageQuery, redundancies));
    List<Volume> volumes = all.get();
    Function<Volume, NamedLineage> familyOf = lineageLookup::ofListed;
    List<Volume> matching =
        selection.matching(volumes.stream().filter(each -> !each.isDeleted()).toList());
    Slice<Volume> page = selection.page(matching, familyOf, more);
    RedundancyQuery.Poll survey = redundancies.poll(page.elements());
    Function<Volume, VolumeView.Features> moreOf = more.of(page.elements());
    Map<VolumeId, UsageQuery.Share> totals =
        usageQuery.totals(page.elements().stream().map(Volume::id).toList());
    List<VolumeView> views =
        page.elements().stream()
            .map(
                volume ->
                    view(
                        volume,
                        familyOf.apply(volume),
                        survey,
                        Objects.requireNonNull(totals.get(volume.id())),
                        moreOf.apply(volume),
                        List.of(),
                        List.of()))
            .toList();
    return new VolumeList(views, matching.size(), page.next().isEmpty() ? null : page.next());
  }

  /** Waits until this server has applied the volume's last change. */
  void settle(Volume volume) {
    served.awaitOnline(volume, SETTLE_TIMEOUT);
  }

  int copiesInSync(Volume volume) {
    return redundancies.copiesInSync(volume);
  }

  void awaitCopies(Volume volume) {
    Predicate<Redundancy> areMade = now -> now.isComplete() || !now.hasEnoughServers();
    if (!redundancies.await(volume, areMade, OPEN_AFTER)) {
      redundancies.open(volume);
      redundancies.await(volume, areMade, COPIES_TIMEOUT.minus(OPEN_AFTER));
    }
  }

  /** The view that answers a creation or a change, with the warnings that the request deserves. */
  VolumeView viewWithWarnings(Volume volume, PropertyValues asked, boolean provisionsMore) {
    List<String> all = new ArrayList<>(provisionsMore ? warnings.apply(volume) : List.of());
    if (asked.has(VolumeProperties.COMPRESSION)
        && CompressionMode.of(volume.live()) != CompressionMode.OFF
        && volume.fixed().stripeUnitBytes() > CompressionMode.MAX_STRIPE_UNIT_BYTES) {
      all.add(
          "volume '%s' won't be compressed, since its stripe units are larger than %s"
              .formatted(volume.name(), new ByteSize(CompressionMode.MAX_STRIPE_UNIT_BYTES)));
    }
    if (asked.has(VolumeProperties.SERVICE_CLASS)) {
      classes.warningFor(volume).ifPresent(all::add);
    }
    return view(volume, all);
  }

  /** A volume's view, once this server has applied its last change. */
  public VolumeView settledView(Volume volume) {
    settle(volume);
    return view(volume, List.of());
  }

  /** The view, and the disks of its copies. A silent server isn't waited for twice. */
  VolumeView viewWithPlaces(Volume volume) {
    Map<ServerId, UsageQuery.Share> shares = usageQuery.of(volume.id());
    List<ServerId> answering =
        shares.entrySet().stream()
            .filter(each -> each.getValue().missing().isEmpty())
            .map(Map.Entry::getKey)
            .toList();
    return view(volume, shares, places.of(volume, answering), List.of());
  }

  private VolumeView view(Volume volume, List<String> warnings) {
    return view(volume, usageQuery.of(volume.id()), List.of(), warnings);
  }

  private VolumeView view(
      Volume volume,
      Map<ServerId, UsageQuery.Share> shares,
      List<VolumeView.Place> places,
      List<String> warnings) {
    return view(
        volume,
        lineageLookup.of(volume),
        redundancies.poll(List.of(volume)),
        UsageQuery.total(shares.values()),
        more.of(List.of(volume)).apply(volume),
        places,
        warnings);
  }

  private VolumeView view(
      Volume volume,
      NamedLineage lineage,
      RedundancyQuery.Poll survey,
      UsageQuery.Share total,
      VolumeView.Features features,
      List<VolumeView.Place> places,
      List<String> warnings) {
    ServedVolumes.Served here = served.served(volume.id());
    Optional<Redundancy> redundancy = survey.of(volume);
    VolumeView.Family family = Views.family(volume, lineage);
    boolean isCountedHere = family.countedAt() == null;
    long maxDataBytes = lineage.lineage().points().isEmpty() ? volume.sizeBytes() : Long.MAX_VALUE;
    Optional<Long> dataBytes =
        isCountedHere
            ? redundancy.map(now -> Math.min(maxDataBytes, now.dataBytes(total.allocatedBytes())))
            : Optional.of(0L);
    String from = Views.origin(volume);
    return new VolumeView(
        volume.name().value(),
        volume.id().toString(),
        PropertiesView.of(volume.live(), volume.fixed()),
        volume.labels().values(),
        isCountedHere ? total.allocatedBytes() : 0,
        isCountedHere && total.savings().isAny()
            ? new VolumeView.Compressed(total.savings().plainBytes(), total.savings().storedBytes())
            : null,
        volume.created(),
        volume.targetName(),
        volume.status().isProtected(),
        /* lun= */ 0,
        here.online() && redundancy.map(Redundancy::isServed).orElse(true),
        total.sessions(),
        total.requests().localShare(),
        volume.isDeleted() ? volume.deletion().at() : null,
        from.isEmpty() ? null : from,
        total.missing().isEmpty() ? null : total.missing(),
        here.urls(),
        dataBytes.orElse(null),
        redundancy.map(Views::primaries).orElse(null),
        redundancy.map(now -> Views.redundancy(now, redundancies.advice(now))).orElse(null),
        family,
        features,
        places,
        warnings);
  }
}
