package io.sandrift.server.admin.volumes;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Caller;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.ListRequest;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.query.NamedLineage;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.volume.api.volumes.TrafficView;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.LabelSelector;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.listing.Choice;
import io.sandrift.volume.listing.Order;
import io.sandrift.volume.listing.Search;
import io.sandrift.volume.listing.Slice;
import io.sandrift.volume.listing.Sort;
import io.sandrift.volume.redundancy.Redundancy;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Filters, sorts and pages the volumes for one request to list them. Other servers are asked about
 * all volumes only if the filter or the sort order requires it. Used by one thread.
 */
final class VolumeSelection {
  private enum Column {
    NAME,
    SIZE,
    USED,
    SESSIONS,
    IOPS,
    THROUGHPUT,
    CREATED,
    CLASS,
    REPLICAS,
    HEALTH
  }

  private static final int ID_CHARACTERS = 36;

  private final ListRequest request;
  private final Caller caller;
  private final Sort<Column> sort;
  private final String serviceClass;
  private final LabelSelector labels;
  private final Optional<ServerId> server;
  private final List<Redundancy.State> states;
  private final UsageQuery usageQuery;
  private final RedundancyQuery redundancies;

  /** Made when first needed. */
  private @Nullable Map<VolumeId, Redundancy> health;

  /**
   * @throws IllegalArgumentException if a parameter is invalid
   */
  VolumeSelection(Exchange exchange, UsageQuery usageQuery, RedundancyQuery redundancies) {
    this.usageQuery = usageQuery;
    this.redundancies = redundancies;
    request = ListRequest.of(exchange);
    caller = exchange.caller();
    sort = Sort.parse(request.sort(), Column.values());
    serviceClass = word(exchange, "class").orElse("");
    labels = LabelRequests.selector(exchange);
    server = word(exchange, "server").map(ServerId::new);
    states =
        word(exchange, "state").stream()
            .flatMap(words -> Arrays.stream(words.split(",", -1)))
            .map(word -> Choice.of("state", word, Redundancy.State.values()))
            .toList();
  }

  List<Volume> matching(List<Volume> volumes) {
    String typed = request.search().toLowerCase(Locale.ROOT).replace(VolumeName.TARGET_PREFIX, "");
    Stream<Volume> matching =
        volumes.stream().filter(each -> caller.sees(each.name()) && labels.matches(each.labels()));
    if (!typed.isEmpty()) {
      Search search = new Search(typed);
      matching =
          matching.filter(
              each ->
                  search.matches(
                          each.name().value(),
                          each.fixed().serviceClass(),
                          each.status().target().value(),
                          each.labels().toString())
                      || (typed.length() == ID_CHARACTERS && typed.equals(each.id().toString())));
    }
    if (!serviceClass.isEmpty()) {
      matching = matching.filter(each -> serviceClass.equals(each.fixed().serviceClass()));
    }
    if (!states.isEmpty()) {
      matching = matching.filter(withHealth(now -> states.contains(now.state())));
    }
    if (server.isPresent()) {
      matching = matching.filter(withHealth(now -> now.isAt(server.get())));
    }
    return matching.toList();
  }

  private Predicate<Volume> withHealth(Predicate<Redundancy> wanted) {
    return volume -> health(volume).filter(wanted).isPresent();
  }

  Slice<Volume> page(
      List<Volume> matching, Function<Volume, NamedLineage> families, VolumeViews.MoreFields more) {
    Order<Volume> order = order(families, field -> use(matching, more, field));
    return Problem.checked(
        400, () -> order.slice(matching, request.after(), request.offset(), request.limit()));
  }

  private Order<Volume> order(
      Function<Volume, NamedLineage> families,
      Function<ToLongFunction<TrafficView>, ToLongFunction<Volume>> use) {
    Order<Volume> order = Order.byKey(volume -> volume.name().value(), sort.reversed());
    return switch (sort.column()) {
      case NAME -> order;
      case SIZE -> order.byNumber(Volume::sizeBytes);
      case USED -> order.byNumber(dataBytes(families));
      case SESSIONS -> order.byNumber(figure(UsageQuery.Figure.SESSIONS));
      case IOPS -> order.byNumber(use.apply(TrafficView::iops));
      case THROUGHPUT -> order.byNumber(use.apply(TrafficView::bytesPerSecond));
      case CREATED -> order.byNumber(volume -> volume.created().toEpochMilli());
      case CLASS -> order.byText(volume -> volume.fixed().serviceClass());
      case REPLICAS -> order.byNumber(volume -> volume.live().replicas());
      case HEALTH -> order.byNumber(this::rank);
    };
  }

  /** A volume without a map comes before the worst. */
  @SuppressWarnings("EnumOrdinal") // States are declared worst first.
  private long rank(Volume volume) {
    return health(volume).map(now -> now.state().ordinal()).orElse(-1);
  }

  /** As the list shows it: one copy, counted with the oldest volume of a family. */
  private ToLongFunction<Volume> dataBytes(Function<Volume, NamedLineage> families) {
    ToLongFunction<Volume> allocated = figure(UsageQuery.Figure.ALLOCATED_BYTES);
    Map<VolumeId, VolumeName> countedAt = new HashMap<>();
    return volume -> {
      long bytes = allocated.applyAsLong(volume);
      boolean counts =
          !volume.isClone()
              || countedAt
                  .computeIfAbsent(volume.lineage(), id -> families.apply(volume).countedAt())
                  .equals(volume.name());
      return counts ? health(volume).map(now -> now.dataBytes(bytes)).orElse(bytes) : 0;
    };
  }

  /** One field of the volumes' traffic. Only volumes with sessions have any, or are asked about. */
  private ToLongFunction<Volume> use(
      List<Volume> volumes, VolumeViews.MoreFields more, ToLongFunction<TrafficView> field) {
    ToLongFunction<Volume> sessions = figure(UsageQuery.Figure.SESSIONS);
    List<Volume> mounted = volumes.stream().filter(each -> sessions.applyAsLong(each) > 0).toList();
    Function<Volume, VolumeView.Features> features = more.of(mounted);
    Map<VolumeId, Long> values = new HashMap<>();
    for (Volume each : mounted) {
      TrafficView use = features.apply(each).use();
      values.put(each.id(), use == null ? 0 : field.applyAsLong(use));
    }
    return volume -> values.getOrDefault(volume.id(), 0L);
  }

  private ToLongFunction<Volume> figure(UsageQuery.Figure figure) {
    Map<VolumeId, Long> values = usageQuery.ofAll(figure);
    return volume -> values.getOrDefault(volume.id(), 0L);
  }

  private Optional<Redundancy> health(Volume volume) {
    if (health == null) {
      health = redundancies.poll().byVolume();
    }
    return Optional.ofNullable(health.get(volume.id()));
  }

  private static Optional<String> word(Exchange exchange, String parameter) {
    return exchange
        .parameter(parameter)
        .map(text -> text.strip().toLowerCase(Locale.ROOT))
        .filter(text -> !text.isEmpty());
  }
}
