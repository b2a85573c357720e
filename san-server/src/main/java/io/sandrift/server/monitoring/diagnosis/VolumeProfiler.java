package io.sandrift.server.monitoring.diagnosis;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Impairment;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.server.block.ReadCounts.Reads;
import io.sandrift.server.iscsi.qos.Traffic;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.monitoring.diagnosis.Observation.Disk;
import io.sandrift.server.monitoring.diagnosis.Observation.Link;
import io.sandrift.server.monitoring.diagnosis.Observation.Processor;
import io.sandrift.server.monitoring.diagnosis.Observation.Usage;
import io.sandrift.server.net.DiskLoop;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures one volume's I/O on this server for a diagnosis. It reads the counters of sessions,
 * disks and threads when it is created, and {@link #end} returns their changes as an {@link
 * Observation}. Used by one thread.
 */
final class VolumeProfiler {

  /** Transferring this many bytes is about as much work as one command. */
  private static final double BYTES_PER_COMMAND = 32 << 10;

  private static final int MAX_NEIGHBOURS = 32;

  private final ProfiledServer server;
  private final String volume;
  private final VolumeId lineage;
  private final Reads readsBefore;
  private final String zone;
  private final Predicate<ServerId> isOutside;
  private final long fetchedBefore;
  private final StoreRequestCounts store;
  private final List<PartitionState> partitions;
  private final Map<String, ThreadTimes> threadsBefore = ThreadTimes.read();
  private final long beganNanos = System.nanoTime();
  private final Map<Session, Traffic> trafficBefore = new HashMap<>();
  private final Map<ServerId, Long> requestsBefore;

  /** The measured round trips, with one list for each server that is pinged. */
  private final Map<ServerId, List<Long>> roundTripNanos = new HashMap<>();

  VolumeProfiler(ProfiledServer server, Volume watched, StoreRequestCounts store) {
    this.server = server;
    this.volume = watched.name().value();
    this.lineage = watched.lineage();
    this.readsBefore = server.readsOf(lineage);
    this.zone = server.zones().of(server.self());
    List<ServerId> near = server.zones().servers().get(zone);
    this.isOutside = peer -> near != null && !near.contains(peer);
    this.fetchedBefore = server.bytesFrom(isOutside, lineage);
    this.store = store;
    this.partitions = server.partitionsOf(watched.lineage());
    server
        .sessions()
        .forEach(session -> trafficBefore.put(session, Traffic.of(session.counters())));
    List<Session> own = own(trafficBefore.keySet());
    this.requestsBefore = requests(own);
    for (PartitionState partition : partitions) {
      if (leads(partition) || !own.isEmpty()) {
        partition.inSync().forEach(peer -> roundTripNanos.putIfAbsent(peer, new ArrayList<>()));
      }
    }
    roundTripNanos.remove(server.self());
  }

  /** The servers that this server needs for the volume. */
  Set<ServerId> peers() {
    return roundTripNanos.keySet();
  }

  void pinged(ServerId peer, long nanos) {
    Objects.requireNonNull(roundTripNanos.get(peer)).add(nanos);
  }

  Observation end() {
    double seconds = (System.nanoTime() - beganNanos) / 1e9;
    server.sessions().forEach(session -> trafficBefore.putIfAbsent(session, Traffic.NONE));
    Map<Session, Traffic> done = new HashMap<>();
    trafficBefore.forEach(
        (session, before) -> done.put(session, Traffic.of(session.counters()).minus(before)));
    List<Session> own = own(done.keySet());
    Map<String, ThreadTimes> threads = ThreadTimes.read();
    threads.replaceAll(
        (name, now) -> now.minus(threadsBefore.getOrDefault(name, ThreadTimes.NONE)));

    return new Observation(
        server.self().value(),
        own.size(),
        own.stream().mapToInt(session -> session.counters().inFlight()).sum(),
        own.stream().map(done::get).reduce(Traffic.NONE, Traffic::plus).per(seconds),
        disk(threads, seconds),
        links(own, seconds),
        processor(threads, done, seconds),
        usage(work(done, session -> true, 1), work(store.copies)),
        server.sample().map(sample -> hostLink(sample, own)).orElse(null),
        server.readsOf(lineage).since(readsBefore),
        bytes(own.stream().filter(server::isOnThisMachine), done)
            / Math.max(1, bytes(own.stream(), done)),
        zoneUse(own, done));
  }

  private Observation.ZoneUse zoneUse(List<Session> own, Map<Session, Traffic> done) {
    Map<String, List<Session>> hosts =
        own.stream()
            .collect(
                Collectors.groupingBy(
                    each -> server.zones().ofHost(each.clientAddress().getHostAddress())));
    Stream<Session> far =
        hosts.entrySet().stream()
            .filter(its -> !zone.isEmpty() && !its.getKey().isEmpty() && !its.getKey().equals(zone))
            .flatMap(its -> its.getValue().stream());
    return new Observation.ZoneUse(
        zone,
        List.copyOf(hosts.keySet()),
        bytes(far, done) / Math.max(1, bytes(own.stream(), done)),
        Math.max(0, server.bytesFrom(isOutside, lineage) - fetchedBefore));
  }

  private static Observation.HostLink hostLink(Sample sample, List<Session> own) {
    Set<String> ids = own.stream().map(each -> each.identity().id()).collect(Collectors.toSet());
    double waiting = 0;
    double commands = 0;
    for (SessionLoad session : sample.clients()) {
      if (ids.contains(session.session())) {
        waiting += session.outstanding() - session.queue();
        commands += session.operationsPerSecond();
      }
    }
    Impairment impairment = sample.knownWaits().impairment();
    return new Observation.HostLink(
        waiting,
        commands <= 0 ? 0 : waiting / commands,
        Math.max(sample.readBytesPerSecond(), sample.writtenBytesPerSecond()),
        impairment != null && impairment.cause() == Bottleneck.LINK);
  }

  private Disk disk(Map<String, ThreadTimes> threads, double seconds) {
    List<ThreadTimes> pool =
        threads.entrySet().stream()
            .filter(thread -> thread.getKey().startsWith(ThreadTimes.STORE))
            .map(Map.Entry::getValue)
            .toList();
    Map<String, Double> waits = new HashMap<>();
    store.byVolume.forEach((name, count) -> waits.put(name, count.waitSeconds() / seconds));
    StoreRequestCounts.Count own = store.of(volume);
    return new Disk(
        usage(waits, store.copies.waitSeconds() / seconds),
        own.waitSeconds() / Math.max(1, own.waits.sum()),
        pool.size(),
        pool.stream().mapToLong(ThreadTimes::busyNanos).sum() / 1e9 / seconds);
  }

  private List<Link> links(List<Session> own, double seconds) {
    Map<ServerId, Long> requests = requests(own);
    double use = server.sample().map(Sample::network).orElse(0.0);
    List<Link> links = new ArrayList<>();
    roundTripNanos.forEach(
        (peer, trips) -> {
          long forwarded =
              Math.max(0, requests.getOrDefault(peer, 0L) - requestsBefore.getOrDefault(peer, 0L));
          // The lower quartile: the slower pings have mostly waited for a processor.
          double trip =
              trips.isEmpty()
                  ? seconds
                  : trips.stream().sorted().toList().get(trips.size() / 4) / 1e9;
          links.add(
              new Link(
                  peer.value(),
                  (forwarded + replicatedTo(peer)) / seconds,
                  trip,
                  !trips.isEmpty(),
                  use));
        });
    return links;
  }

  /** Assumes that writes are spread evenly over the partitions here. */
  private double replicatedTo(ServerId peer) {
    long held = partitions.stream().filter(each -> each.inSync().contains(server.self())).count();
    long fed =
        partitions.stream().filter(each -> leads(each) && each.inSync().contains(peer)).count();
    return store.of(volume).changes.doubleValue() * fed / Math.max(1, held);
  }

  private Processor processor(
      Map<String, ThreadTimes> threads, Map<Session, Traffic> done, double seconds) {

    long loops =
        threads.keySet().stream().filter(name -> name.startsWith(ThreadTimes.EVENT_LOOPS)).count();
    Set<String> ownLoops =
        own(done.keySet()).stream().map(VolumeProfiler::threadOf).collect(Collectors.toSet());
    Map.Entry<String, ThreadTimes> busiest =
        threads.entrySet().stream()
            .filter(thread -> isOnIoPath(thread.getKey(), ownLoops))
            .max(Comparator.comparingLong(thread -> thread.getValue().busyNanos()))
            .orElse(Map.entry("", ThreadTimes.NONE));
    Usage work =
        ThreadTimes.isOfReplicas(busiest.getKey())
            ? replicaWork()
            : usage(
                work(
                    done,
                    session -> threadOf(session).equals(busiest.getKey()),
                    1.0 / Math.max(1, loops)),
                0);
    Optional<Sample> sample = server.sample();
    return new Processor(
        busiest.getValue().runningNanos() / 1e9 / seconds,
        Math.min(
            1,
            busiest.getValue().waitingNanos() / 1e9 / seconds
                + sample.map(Sample::gcPause).orElse(0.0)),
        work,
        sample.map(Sample::cpu).orElse(0.0));
  }

  /** Requests from other servers may come on any event loop. */
  private boolean isOnIoPath(String thread, Set<String> ownLoops) {
    if (ThreadTimes.isOfReplicas(thread)) {
      return store.of(volume).changes.sum() > 0
          && partitions.stream().anyMatch(PartitionState::isReplicated);
    }
    return ownLoops.isEmpty()
        ? thread.startsWith(ThreadTimes.EVENT_LOOPS)
        : ownLoops.contains(thread);
  }

  private Usage replicaWork() {
    Map<String, Double> changes = new HashMap<>();
    store.byVolume.forEach((name, count) -> changes.put(name, count.changes.doubleValue()));
    return usage(changes, work(store.copies));
  }

  /**
   * Estimates each volume's work: the work of the given sessions, plus a part of the requests from
   * other servers. Those requests are the store's work in excess of the sessions' commands.
   */
  private Map<String, Double> work(
      Map<Session, Traffic> done, Predicate<Session> counts, double forwardedPart) {
    Map<String, Double> work = new HashMap<>();
    Map<String, Double> forwarded = new HashMap<>();
    store.byVolume.forEach((name, count) -> forwarded.put(name, work(count)));
    done.forEach(
        (session, traffic) -> {
          double amount = traffic.commands() + traffic.bytes() / BYTES_PER_COMMAND;
          forwarded.merge(server.volumeOf(session), -amount, Double::sum);
          if (counts.test(session)) {
            work.merge(server.volumeOf(session), amount, Double::sum);
          }
        });
    forwarded.forEach(
        (name, amount) -> work.merge(name, Math.max(0, amount) * forwardedPart, Double::sum));
    return work;
  }

  private static double work(StoreRequestCounts.Count count) {
    return count.requests.sum() + count.bytes.sum() / BYTES_PER_COMMAND;
  }

  private Usage usage(Map<String, Double> byVolume, double copies) {
    Map<String, Double> neighbours =
        byVolume.entrySet().stream()
            .filter(entry -> entry.getValue() > 0 && !entry.getKey().equals(volume))
            .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
            .limit(MAX_NEIGHBOURS)
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    return new Usage(byVolume.getOrDefault(volume, 0.0), neighbours, copies);
  }

  private List<Session> own(Set<Session> sessions) {
    return sessions.stream().filter(session -> server.volumeOf(session).equals(volume)).toList();
  }

  private Map<ServerId, Long> requests(List<Session> sessions) {
    Map<ServerId, Long> sums = new HashMap<>();
    sessions.forEach(
        session ->
            server
                .requestsByOwner(session)
                .forEach((owner, count) -> sums.merge(owner, count, Long::sum)));
    return sums;
  }

  private boolean leads(PartitionState partition) {
    return partition.primary().equals(server.self());
  }

  private static String threadOf(Session session) {
    return session.channel().eventLoop() instanceof DiskLoop loop ? loop.threadName() : "";
  }

  private static double bytes(Stream<Session> sessions, Map<Session, Traffic> done) {
    return sessions.mapToDouble(each -> done.getOrDefault(each, Traffic.NONE).bytes()).sum();
  }
}
