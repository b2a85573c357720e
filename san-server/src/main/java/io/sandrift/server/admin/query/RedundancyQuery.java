package io.sandrift.server.admin.query;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.ProcessorLag;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.net.path.Split;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.FixedProperties;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.placement.PlacementTopology;
import io.sandrift.volume.redundancy.MaintenanceEffect;
import io.sandrift.volume.redundancy.PartitionHealth;
import io.sandrift.volume.redundancy.Redundancy;
import io.sandrift.volume.redundancy.RedundancyCache;
import io.sandrift.volume.redundancy.RedundancyMessages;
import io.sandrift.volume.redundancy.VolumeReplicaReport;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.ServerRanking;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines the redundancy of volumes: how many of their replicas are in sync and reachable, and
 * what the administrator should do about missing ones.
 *
 * <p>It combines the cached partition maps with one request to each server, however many volumes
 * there are. Safe for all threads that may block.
 */
public final class RedundancyQuery {
  /**
   * Sources of the reasons for unavailable replicas that the servers' reports don't show.
   *
   * @param isBehindFault whether a server's machine runs, behind a faulty link
   * @param split says which side keeps serving during a network split
   * @param unconfirmed the advice for a lineage that waits until ZooKeeper is known to be current
   * @param servers as the reconciler sees them
   */
  public record Causes(
      Predicate<ServerId> isRemoved,
      Supplier<Map<ServerId, Instant>> maintenanceEnds,
      Predicate<ServerId> isBehindFault,
      Supplier<Optional<Split>> split,
      Function<VolumeId, Optional<String>> unconfirmed,
      Supplier<PlacementTopology> servers,
      Supplier<ClusterSpace> space) {}

  private static final Topic<Selection, Reports> TOPIC =
      Topic.json("admin.replicas", Selection.class, Reports.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(1);

  /** Long enough for a server that has just woken up to reconnect. */
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(3);

  /** An answer that would name more replicas is abridged; one volume's never is. */
  private static final int MAX_REPLICAS = 2 * FixedProperties.MAX_PARTITIONS;

  private static final Logger log = LoggerFactory.getLogger(RedundancyQuery.class);

  /**
   * @param lineages null for all
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Selection(@Nullable List<String> lineages) {}

  /** One server's replicas. */
  record Reports(@JsonValue Map<String, VolumeReplicaReport> byLineage) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Reports {}
  }

  private final ServerStatus status;
  private final HostedLineages volumes;

  private final Function<Predicate<VolumeId>, Map<String, VolumeReplicaReport>> own;
  private final PeerQueries peers;
  private final Duration rebuildAfter;
  private final CatalogCache catalogCache;
  private final RedundancyCache assessments = new RedundancyCache();
  private final Causes causes;

  /**
   * Also registers the handler for other servers' queries.
   *
   * @param own see {@link LocalReplicaReports}
   * @param rebuildAfter how long a replica may be away before it is replaced
   */
  public RedundancyQuery(
      ServerStatus status,
      CatalogCache catalogCache,
      HostedLineages volumes,
      Function<Predicate<VolumeId>, Map<String, VolumeReplicaReport>> own,
      Causes causes,
      PeerQueries peers,
      Duration rebuildAfter) {
    this.catalogCache = catalogCache;
    this.status = status;
    this.volumes = volumes;
    this.causes = causes;
    this.own = own;
    this.peers = peers;
    this.rebuildAfter = rebuildAfter;
    peers.serve(TOPIC, (from, request) -> new Reports(reports(request)));
  }

  public Duration rebuildAfter() {
    return rebuildAfter;
  }

  public boolean isRemoved(ServerId server) {
    return causes.isRemoved.test(server);
  }

  public Optional<String> split() {
    return causes.split.get().map(status.starved()::asCauseOfSplit);
  }

  /** What to do about these servers, if the network is why they can't be reached. */
  public Optional<String> linkAdvice(Set<ServerId> unreachable) {
    return unreachable.isEmpty()
            || !unreachable.stream().allMatch(causes.isBehindFault)
            || unreachable.stream().anyMatch(status.starved()::contains)
        ? Optional.empty()
        : Optional.of(
            "fix the link to "
                + Words.listed(unreachable)
                + "; the alert LinkFaulty says what is wrong with it");
  }

  /** Advice for the administrator; empty if the volume needs none. */
  public Optional<String> advice(Redundancy volume) {
    return causes
        .unconfirmed
        .apply(volume.volume().lineage())
        .filter(words -> !volume.isComplete())
        .or(() -> maintenance().advice(volume))
        .or(
            () ->
                RedundancyMessages.forStarvedServers(
                    volume, status.starved().ids(), this::isRunning))
        .or(() -> RedundancyMessages.forLostStarvedServers(volume, status.lostWhileStarved()))
        .or(() -> volume.failed().isEmpty() ? linkAdvice(volume.outOfSync()) : Optional.empty())
        .or(() -> RedundancyMessages.advice(volume, rebuilds()));
  }

  private boolean isRunning(ServerId server) {
    return status.running().contains(server);
  }

  private RedundancyMessages.Rebuilds rebuilds() {
    PlacementTopology servers = causes.servers.get();
    return new RedundancyMessages.Rebuilds(
        rebuildAfter,
        causes.isRemoved,
        this::isRunning,
        servers.isOutage() ? servers.missing() : List.of());
  }

  /** What keeps the copies of these volumes in one zone. */
  public String zoneAdvice(List<Redundancy> sharing) {
    PlacementTopology servers = causes.servers.get();
    ClusterSpace space = causes.space.get();
    ServerRanking ranking = servers.ranking(space);
    Set<String> unused = new TreeSet<>();
    Set<String> full = new TreeSet<>();
    for (Redundancy volume : sharing) {
      Set<String> zones = volume.unusedZones();
      unused.addAll(zones);
      CopySize size = space.estimatedSize(LineageSpec.of(volume.volume()).copyOf(0).fullBytes());
      servers.present().keySet().stream()
          .filter(id -> servers.isAvailable(id) && ranking.isRoomy(id, size))
          .forEach(id -> zones.remove(servers.zone(id)));
      full.addAll(zones);
    }
    if (!full.isEmpty()) {
      return "zone %s lacks free space for them and their growth; they spread once you add space there"
          .formatted(Words.listed(full));
    }
    return unused.isEmpty()
        ? "see the setting server.zone"
        : "they spread to zone %s as far as it has free space for them and their growth"
            .formatted(Words.listed(unused));
  }

  public MaintenanceEffect maintenance() {
    return new MaintenanceEffect(causes.maintenanceEnds.get().keySet());
  }

  /** Empty unless the server is in maintenance. */
  public Optional<Instant> maintenanceUntil(ServerId server) {
    return Optional.ofNullable(causes.maintenanceEnds.get().get(server));
  }

  /** Reads the latest volumes and maps, if ZooKeeper answers soon. */
  public void catchUp() {
    try {
      catalogCache.catchUp(CATCH_UP_TIMEOUT);
    } catch (CatalogException e) {
      log.debug("Using the volumes as last read: {}", e.getMessage());
    }
  }

  /**
   * Makes sure that the maps are no older than this call. A server that has hung, or is cut off,
   * doesn't know which copies the others have dropped meanwhile.
   *
   * @return why they may be old; empty if they are current
   */
  private Optional<String> confirm() {
    ServerId self = status.self().id();
    Duration timeout = CONFIRM_TIMEOUT.multipliedBy(ProcessorLag.SYSTEM.stretch());
    long end = System.nanoTime() + timeout.toNanos();
    while (true) {
      try {
        catalogCache.catchUp(timeout);
        return status.members().stream().anyMatch(member -> member.id().equals(self))
            ? Optional.empty()
            : Optional.of(
                "server %s has lost its registration, and its view may be old; repeat in a moment, or ask another server"
                    .formatted(self));
      } catch (CatalogException e) {
        if (System.nanoTime() - end >= 0 || Thread.currentThread().isInterrupted()) {
          return Optional.of(
              "server %s gets no answer from ZooKeeper, and its view may be old; repeat in a moment, or ask another server"
                  .formatted(self));
        }
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    }
  }

  /** The volumes whose records can't be read. */
  public Set<VolumeName> unreadable() {
    return catalogCache.unreadable().keySet();
  }

  /** Asks the servers; the caller may ask them other things before it looks at the result. */
  public Poll poll() {
    return new Poll(new Selection(null));
  }

  /** Polls again while primaries are being handed over, since that is brief and isn't a fault. */
  public Poll afterHandOvers(Poll first) {
    Poll poll = first;
    long end = System.nanoTime() + HAND_OVER_TIMEOUT.toNanos();
    while (poll.hasHandOvers() && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      poll = poll();
    }
    return poll;
  }

  /** Asks about these volumes only. */
  public Poll poll(List<Volume> some) {
    return new Poll(new Selection(Views.texts(some.stream().map(Volume::lineage).toList())));
  }

  /** The redundancy of all volumes, the worst first; empty while this server is starting. */
  public List<Redundancy> all() {
    try {
      return poll().all();
    } catch (CatalogException starting) {
      return List.of();
    }
  }

  /** The fewest copies in sync that any partition of a volume has; 0 if that isn't certain. */
  public int copiesInSync(Volume volume) {
    Poll poll = poll(List.of(volume));
    return poll.staleReason().isPresent() ? 0 : poll.of(volume).map(Redundancy::copies).orElse(0);
  }

  /** Opens a volume at its servers, if they can: closed copies don't say how old they are. */
  public void open(Volume volume) {
    volumes.open(volume.lineage()).exceptionally(failure -> null).join();
  }

  /** Opens a lineage, and asks the servers about its copies. Empty if it has no volume or map. */
  public List<PartitionHealth> copiesOf(VolumeId lineage) {
    Volume volume = catalogCache.volumesOf(lineage).stream().findFirst().orElse(null);
    if (volume == null) {
      return List.of();
    }
    open(volume);
    return poll(List.of(volume)).of(volume).map(Redundancy::partitions).orElse(List.of());
  }

  /** Waits until the volume's redundancy meets the condition. Returns false on timeout. */
  public boolean await(Volume volume, Predicate<Redundancy> condition, Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    catchUp();
    while (poll(List.of(volume)).of(volume).filter(condition.negate()).isPresent()) {
      if (System.nanoTime() - end >= 0 || Thread.currentThread().isInterrupted()) {
        return false;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return true;
  }

  /** How many replicas of partitions the maps have at a server. */
  public long replicasAt(ServerId server) {
    return catalogCache.replicasAt(server);
  }

  private Map<String, VolumeReplicaReport> reports(Selection request) {
    Set<String> asked = request.lineages() == null ? null : new HashSet<>(request.lineages());
    Map<String, VolumeReplicaReport> reports =
        new HashMap<>(own.apply(id -> asked == null || asked.contains(id.toString())));
    if (reports.values().stream().mapToInt(report -> report.replicas().size()).sum()
        > MAX_REPLICAS) {
      reports.replaceAll(
          (id, report) ->
              volumes
                  .hosted(VolumeId.parse(id))
                  .map(open -> report.abridged(open.map(), status.self().id()))
                  .orElse(report));
    }
    return reports;
  }

  /** The replica reports from one poll of the servers. Used by one thread. */
  public final class Poll {
    private final Map<ServerId, String> zones = new HashMap<>();
    private final Map<ServerId, Map<String, VolumeReplicaReport>> answers = new HashMap<>();
    private Supplier<Map<ServerId, PeerQueries.Reply<Reports>>> outstanding;

    private RedundancyCache.@Nullable Evaluation round;

    private Poll(Selection request) {
      ServerId self = status.self().id();
      List<ServerId> asked = new ArrayList<>();
      for (Member member : status.members()) {
        if (!member.zone().isEmpty()) {
          zones.put(member.id(), member.zone());
        }
        if (!member.id().equals(self)) {
          asked.add(member.id());
        }
      }
      outstanding = peers.beginAll(asked, TOPIC, request, TIMEOUT);
      answers.put(self, reports(request));
    }

    /** The redundancy of all placed volumes outside the trash, the worst first, then by name. */
    public List<Redundancy> all() {
      List<Redundancy> all = assessAll();
      assessments.keep(all);
      all.sort(Comparator.comparing(Redundancy::state).thenComparing(each -> each.volume().name()));
      return all;
    }

    /** The same without an order. */
    public Map<VolumeId, Redundancy> byVolume() {
      return assessments.keepByVolume(assessAll());
    }

    private List<Redundancy> assessAll() {
      List<Redundancy> all = new ArrayList<>();
      catalogCache.volumes().stream()
          .filter(volume -> !volume.isUnusable())
          .forEach(volume -> of(volume).ifPresent(all::add));
      return all;
    }

    /** Among the volumes that are open here, and that some server reports on. */
    private boolean hasHandOvers() {
      return answers().values().stream()
          .flatMap(reports -> reports.keySet().stream())
          .distinct()
          .flatMap(lineage -> volumes.hosted(VolumeId.parse(lineage)).stream())
          .flatMap(
              open ->
                  catalogCache.volumesOf(open.spec().id()).stream()
                      .max(Comparator.comparingInt(volume -> volume.live().replicas()))
                      .stream())
          .flatMap(volume -> of(volume).stream())
          .anyMatch(Redundancy::lacksOnlyAPrimary);
    }

    /** Empty until the volume is placed. An open volume may know a newer map than the cache. */
    public Optional<Redundancy> of(Volume volume) {
      Optional<PackedMap> cached = catalogCache.map(volume.lineage());
      Optional<PartitionMap> open = volumes.hosted(volume.lineage()).map(HostedLineage::map);
      return open.filter(map -> map.version() > cached.map(PackedMap::version).orElse(-1))
          .map(PackedMap::of)
          .or(() -> cached)
          .map(map -> round().of(volume, map, open.isEmpty()));
    }

    public Redundancy of(Volume volume, PartitionMap map) {
      return round().of(volume, PackedMap.of(map), volumes.hosted(volume.lineage()).isEmpty());
    }

    private RedundancyCache.Evaluation round() {
      if (round == null) {
        round = assessments.evaluate(answers(), zones);
      }
      return round;
    }

    /** How many lineages a server can't serve for that reason. */
    public long faults(ServerId server, VolumeReplicaReport.Fault fault) {
      return answers().getOrDefault(server, Map.of()).values().stream()
          .filter(report -> report.fault() == fault)
          .count();
    }

    /** Waits for the answers, and then reads the latest maps. Says why if they may be old. */
    public Optional<String> staleReason() {
      answers();
      return confirm();
    }

    public Set<ServerId> answering() {
      return answers().keySet();
    }

    private Map<ServerId, Map<String, VolumeReplicaReport>> answers() {
      outstanding
          .get()
          .forEach(
              (server, reply) -> {
                if (reply.view() != null) {
                  answers.put(server, reply.view().byLineage());
                }
              });
      outstanding = Map::of;
      return answers;
    }
  }
}
