package io.sandrift.server.mirroring;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.mirroring.link.Pair;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.catalog.CatalogException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the work of mirrors when it is due. The cluster's first server polls the other sites, and
 * each mirror's steps run at its leader. Leadership only spreads the work: safety rests on the
 * records, so it does no harm if two servers lead a mirror for a moment. Runs on the thread {@code
 * mirrors}, which sleeps while there are no pairs and no mirrors.
 */
final class MirrorScheduler implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(MirrorScheduler.class);

  private static final Duration TICK = Duration.ofMillis(250);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(4);
  private static final int STEP_THREADS = 8;
  private static final int POLL_THREADS = 4;

  /** After this time, a transfer yields its thread to a mirror that is waiting for one. */
  private static final Duration TIME_SLICE = Duration.ofSeconds(5);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private final Site site;
  private final MirrorStep.Tools tools;
  private final Worker timer;
  private final Worker stepping;
  private final Worker polling;
  private final OnDemandTask ticks;
  private final Map<String, MirrorStep> steps = new HashMap<>();
  private final AtomicInteger waitingSteps = new AtomicInteger();
  private final Set<String> beingPolled = ConcurrentHashMap.newKeySet();
  private final Map<String, Long> polledAtNanos = new HashMap<>();

  MirrorScheduler(MirrorStep.Tools tools) {
    this.tools = tools;
    this.site = tools.site();
    this.timer = new Worker("mirrors");
    this.stepping = new Worker("mirror-steps", STEP_THREADS);
    this.polling = new Worker("mirror-polls", POLL_THREADS);
    this.ticks = timer.whileNeeded(TICK, this::tick);
  }

  /** The server that leads a mirror. Few mirrors move when a server comes or goes. */
  static Optional<ServerId> leader(Mirror mirror, List<Member> members) {
    return members.stream()
        .map(Member::id)
        .max(
            Comparator.comparingLong(
                id ->
                    new SplittableRandom(31L * mirror.id().hashCode() + id.value().hashCode())
                        .nextLong()));
  }

  /** Safe for all threads. */
  void wake() {
    ticks.wake();
  }

  private boolean tick() {
    List<Pair> pairs = tools.pairs().cached();
    if (site.membership().isFirst(site.self())) {
      pairs.forEach(this::pollIfDue);
    }
    List<Member> members = site.membership().members();
    List<Mirror> all = tools.records().cached();
    steps.keySet().retainAll(all.stream().map(Mirror::id).collect(Collectors.toSet()));
    for (Mirror mirror : all) {
      if (leader(mirror, members).filter(site.self()::equals).isPresent()) {
        startIfDue(mirror, steps.computeIfAbsent(mirror.id(), id -> new MirrorStep(tools)));
      }
    }
    return !pairs.isEmpty() || !all.isEmpty();
  }

  private void startIfDue(Mirror mirror, MirrorStep step) {
    if (step.claimIfDue(mirror)) {
      waitingSteps.incrementAndGet();
      stepping.execute(
          () -> {
            waitingSteps.decrementAndGet();
            long sliceEnd = System.nanoTime() + TIME_SLICE.toNanos();
            step.run(
                mirror,
                () ->
                    stepping.isClosed()
                        || (waitingSteps.get() > 0 && System.nanoTime() - sliceEnd > 0));
          });
    }
  }

  private void pollIfDue(Pair pair) {
    long now = System.nanoTime();
    Long last = polledAtNanos.get(pair.name());
    if ((last == null || now - last >= POLL_INTERVAL.toNanos()) && beingPolled.add(pair.name())) {
      polledAtNanos.put(pair.name(), now);
      polling.execute(() -> poll(pair));
    }
  }

  private void poll(Pair pair) {
    try {
      new PeerWatch(site, tools.records(), tools.pairs()).poll(pair);
    } catch (CatalogException | MirrorException e) { // the pair may have been removed meanwhile
      log.debug("Site '{}' is polled again later: {}", pair.name(), e.getMessage());
    } finally {
      beingPolled.remove(pair.name());
    }
  }

  @Override
  public void close() {
    List.of(timer, polling, stepping).forEach(Worker::close);
    stepping.awaitEnd(STOP_TIMEOUT);
  }
}
