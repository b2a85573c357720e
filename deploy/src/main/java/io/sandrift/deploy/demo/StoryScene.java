package io.sandrift.deploy.demo;

import io.sandrift.server.settings.HostPort;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The scenario of {@code sandrift demo --story}. All hosts log in at one server, Sandrift
 * rebalances their sessions, a server is killed, and a summary prints what the hosts measured. Runs
 * on the command's thread.
 *
 * <p>The demo's servers share one machine, where moving a session gains nothing. So each server
 * gets a simulated network link that is just fast enough for its share of the hosts. It also
 * carries the traffic to the other servers, as in a cluster with one network. The rates are low, so
 * that a busy machine doesn't limit them.
 */
final class StoryScene {

  /**
   * The volumes' service class, so that the policy of the user's volumes stays as it is. Their
   * names begin with it.
   */
  private static final String SCRATCH = "story-scratch";

  /** In a server's first minutes, the optimizing compiler takes a third of its processor time. */
  static final String QUICK_START = "-XX:TieredStopAtLevel=1";

  private static final int HOSTS_PER_SERVER = 4;
  private static final int LINK_MBITS = 10;

  private static final String CROWDING =
      "{\"policy\":\"intake\",\"parameters\":{\"choice\":\"identifier\",\"threshold\":\"10\"}}";
  private static final String BALANCING = "{\"policy\":\"adaptive\"}";

  private static final double ENOUGH_SHARE = 0.9;
  private static final double MIN_GAIN = 1.3;
  private static final Duration SHORT_MEASUREMENT = Duration.ofSeconds(1);
  private static final Duration MEASURING = Duration.ofSeconds(4);

  /** With the measuring before it, longer than the servers take to measure the moves' gain. */
  private static final Duration READING = Duration.ofSeconds(5);

  /** Long enough for the data to follow the moved hosts. */
  private static final Duration SETTLING_TIMEOUT = Duration.ofSeconds(45);

  private static final Duration RESTART_DELAY = Duration.ofSeconds(3);
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);

  private final DemoCluster cluster;
  private final AdminRequests admin;
  private final Narrator narrator;
  private final Path link;
  private final int count;
  private final List<VolumeName> volumes;
  private final StoryHosts hosts;
  private final long beganNanos = System.nanoTime();
  private String shownPlaces = "";
  private double longestPause;
  private String whenLongest = "";

  /**
   * @param link the file that slows the servers' links
   */
  StoryScene(DemoCluster cluster, AdminRequests admin, Narrator narrator, Path link) {
    this.cluster = cluster;
    this.admin = admin;
    this.narrator = narrator;
    this.link = link;
    this.count = HOSTS_PER_SERVER * cluster.servers().size();
    this.volumes =
        IntStream.rangeClosed(1, count)
            .mapToObj(number -> new VolumeName("%s-%02d".formatted(SCRATCH, number)))
            .toList();
    this.hosts = new StoryHosts(count);
  }

  /** Whether this is one of the story's scratch volumes. */
  static boolean uses(VolumeName volume) {
    return volume.value().startsWith(SCRATCH);
  }

  /**
   * @throws IOException if a step fails
   */
  void play(HostPort group) throws IOException, InterruptedException {
    narrator.begin(
        "Hosts crowd on one server", "Sandrift moves them", "A server is killed", "Summary");
    try (hosts) {
      DemoServer crowded = logIn(group);
      double before = crowd(crowded);
      narrator.next();
      double after = spread(before);
      long moves = hosts.tally.moves.sum();
      TimeUnit.MILLISECONDS.sleep(READING.toMillis());
      Files.delete(link);
      narrator.next();
      // The crowded server stays, since the dashboard has the record of the moves from there.
      String loss =
          kill(busiest(cluster.servers().stream().filter(each -> !each.equals(crowded)).toList()));
      narrator.next();
      summarize(moves, before, after, loss);
    } finally {
      Files.deleteIfExists(link);
    }
  }

  private DemoServer logIn(HostPort group) throws IOException, InterruptedException {
    await("all servers to run", () -> cluster.admins().size() == cluster.servers().size());
    setPolicy(CROWDING);
    // Further partitions would stay empty, and take time to create.
    cluster.create(
        volumes,
        (long) VerifyingHost.BLOCKS * VerifyingHost.SPACING_BYTES,
        Map.of("serviceClass", SCRATCH, "partitions", VerifyingHost.BLOCKS));
    await("a server to take the hosts", () -> admin.intake(SCRATCH).isPresent());
    String intake = admin.intake(SCRATCH).orElse("");
    DemoServer crowded =
        cluster.servers().stream()
            .filter(each -> each.id().value().equals(intake))
            .findAny()
            .orElseThrow(() -> new IOException(intake + " isn't one of the demo's own servers"));
    hosts.start(
        volumes.stream().map(volume -> Banner.url(group.toString(), volume)).toList(),
        cluster.portalsOf(crowded));
    narrator.say(
        "%d hosts log in at %s, as if it were the first one back after a power cut.",
        hostsAt(crowded), crowded.id());
    narrator.detail(
        "Each writes to a volume of its own, and checks every block that it reads back.");
    await("the first writes", () -> hosts.tally.requests() >= 1.2 * count * VerifyingHost.BLOCKS);
    // A new volume's first writes are a burst, and no pause.
    hosts.tally.longestNanos.reset();
    return crowded;
  }

  private double crowd(DemoServer crowded) throws IOException, InterruptedException {
    DurableFiles.replace(link, Integer.toString(LINK_MBITS).getBytes(StandardCharsets.UTF_8));
    narrator.say(
        "Each server has a simulated link of %d Mbit/s, for hosts and other servers alike.",
        LINK_MBITS);
    await(
        "the link of " + crowded.id() + " to fill",
        () -> hosts.measureMbits(SHORT_MEASUREMENT) < ENOUGH_SHARE * hosts.askedMbits());
    // Moves mustn't get the credit if an overloaded machine held the hosts back, and then recovers.
    double mbits = measure(ENOUGH_SHARE * LINK_MBITS, "this machine is too slow to fill the link");
    showPlaces();
    narrator.say(
        "They ask for %.0f Mbit/s, and get only %.0f (%.0f %%).",
        hosts.askedMbits(), mbits, percentOfAsked(mbits));
    return mbits;
  }

  private double spread(double before) throws IOException, InterruptedException {
    setPolicy(BALANCING);
    narrator.say("It watches the load for about ten seconds, and then decides by itself.");
    await("the first move", () -> hosts.tally.moves.sum() > 0);
    narrator.detail("Their data follow them, so that the old server has less to forward.");
    // On a busy machine, the hosts may never get all they ask for. The sentence then says so.
    Polling.within(
        SETTLING_TIMEOUT,
        () -> {
          double mbits = hosts.measureMbits(SHORT_MEASUREMENT);
          showPlaces();
          return mbits >= ENOUGH_SHARE * hosts.askedMbits();
        });
    double after = measure(MIN_GAIN * before, "the moves have gained too little");
    showPlaces();
    narrator.say(
        "After %d moves, with the volumes still mounted, the hosts get %.1f times as much:\n"
            + "%.0f Mbit/s, or %.0f %% of what they ask for.",
        hosts.tally.moves.sum(), after / before, after, percentOfAsked(after));
    return after;
  }

  /** Returns what that has cost, in words. */
  private String kill(DemoServer victim) throws IOException, InterruptedException {
    long itsHosts = hostsAt(victim);
    List<String> itsPortals = cluster.portalsOf(victim);
    notePause("before the kill");
    narrator.detail("The links are at full speed again, so that only the kill makes hosts wait.");
    narrator.say(
        "%s is killed (kill -9). It serves %d hosts, and has copies of the data.",
        victim.id(), itsHosts);
    Process killed = victim.kill(RESTART_DELAY);
    long killedNanos = System.nanoTime();
    await(
        "the hosts to continue",
        () ->
            hosts.areServedSince(killedNanos + SHORT_MEASUREMENT.toNanos())
                && (hosts.portals().stream().noneMatch(itsPortals::contains)
                    || !victim.process().equals(killed)));
    showPlaces();
    double pause = notePause("at the kill");
    narrator.say("Its hosts continue elsewhere. The longest pause was %.1f s.", pause);
    await(victim.id() + " to return", () -> cluster.isBack(victim, killed));
    await("the copies to catch up", () -> volumes.stream().allMatch(cluster::isRedundant));
    narrator.say(
        "%s has copied what it missed. The volumes are whole again, %.0f s after the kill.",
        victim.id(), secondsSince(killedNanos));
    return String.format(
        Locale.ROOT,
        "%s; its %d hosts continued elsewhere within %.1f s",
        victim.id(),
        itsHosts,
        pause);
  }

  private void summarize(long moves, double before, double after, String loss)
      throws IOException, InterruptedException {
    if (!hosts.finish(STEP_TIMEOUT)) {
      throw new IOException("the hosts couldn't read their blocks once more");
    }
    notePause("while the killed server returned");
    narrator.say("Moves:          %d, to spread %d hosts that crowded on one server", moves, count);
    narrator.say(
        "Gain:           the hosts get %.1f times as much, from %.0f to %.0f Mbit/s",
        after / before, before, after);
    narrator.say("Killed:         %s", loss);
    narrator.say("Longest pause:  %.1f s, %s", longestPause, whenLongest);
    narrator.say(
        "Verified:       %,d blocks read back, after %,d writes",
        hosts.tally.verified.sum(), hosts.tally.written.sum());
    narrator.say(
        "Errors:         %d failed requests, %d wrong blocks",
        hosts.failedRequests(), hosts.tally.wrong.sum());
    hosts.requireNoErrors();
    if (!Polling.within(READING, () -> admin.troubles().isEmpty())) {
      admin.troubles().forEach(trouble -> narrator.detail("(Waiting for: " + trouble + ")"));
    }
    if (!Polling.within(STEP_TIMEOUT, () -> admin.troubles().isEmpty())) {
      throw new IOException("the cluster isn't well: " + String.join("; ", admin.troubles()));
    }
    narrator.say(
        "Cluster:        all is well, %.0f s after the story began", secondsSince(beganNanos));
  }

  /** What the hosts get. A busy machine may stall them for a while, so a low rate isn't final. */
  private double measure(double minMbits, String ifLess) throws IOException, InterruptedException {
    return Polling.retry(
        STEP_TIMEOUT,
        () -> {
          double mbits = hosts.measureMbits(MEASURING);
          if (mbits < minMbits) {
            throw new IOException("%s: the hosts get %.0f Mbit/s".formatted(ifLess, mbits));
          }
          return mbits;
        });
  }

  /** Sets the policy through every server, so that none still uses the old one. */
  private void setPolicy(String json) throws IOException {
    for (HostPort server : cluster.admins()) {
      new AdminRequests(server).setPolicy(SCRATCH, json);
    }
  }

  private void await(String what, Polling.Condition condition)
      throws IOException, InterruptedException {
    Polling.Condition unlessHostsFail =
        () -> {
          hosts.requireNoErrors();
          return condition.holds();
        };
    if (!Polling.within(STEP_TIMEOUT, unlessHostsFail)) {
      throw new IOException("waited " + STEP_TIMEOUT.toSeconds() + " s in vain for " + what);
    }
  }

  /** Prints a dot for each host beside its server, if any has moved. */
  private void showPlaces() {
    String places =
        cluster.servers().stream()
            .map(each -> ("%s %-" + count + "s").formatted(each.id(), "●".repeat(hostsAt(each))))
            .collect(Collectors.joining("  "));
    if (!places.equals(shownPlaces)) {
      shownPlaces = places;
      narrator.detail("%3.0f s   %s".formatted(secondsSince(beganNanos), places));
    }
  }

  private DemoServer busiest(List<DemoServer> servers) {
    return servers.stream().max(Comparator.comparingInt(this::hostsAt)).orElseThrow();
  }

  private int hostsAt(DemoServer server) {
    return (int) hosts.portals().stream().filter(cluster.portalsOf(server)::contains).count();
  }

  /** The edges of a measurement may include a request too many. */
  private double percentOfAsked(double mbits) {
    return Math.min(100, 100 * mbits / hosts.askedMbits());
  }

  /** The seconds that the slowest request has taken since the last call. */
  private double notePause(String when) {
    double seconds = hosts.tally.longestNanos.getThenReset() / 1e9;
    if (seconds > longestPause) {
      longestPause = seconds;
      whenLongest = when;
    }
    return seconds;
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
