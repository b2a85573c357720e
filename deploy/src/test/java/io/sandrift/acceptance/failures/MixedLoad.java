package io.sandrift.acceptance.failures;

import io.sandrift.acceptance.FragileCluster;
import io.sandrift.acceptance.ReplicaInspector;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A light, steady load of reads, writes, unmaps and flushes, by a session for each volume at each
 * server. The policy must be round-robin. {@link SectorVersions} judges every read. Used by the
 * test's thread; a timer begins the requests.
 */
final class MixedLoad implements AutoCloseable {

  /** An initiator drops its connection after this long a silence. */
  static final Duration DETECTION = Duration.ofSeconds(2);

  private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("sandrift.timeout", 90));
  private static final long STEP_MILLIS = 40;
  private static final int SECTORS = ReplicaInspector.VOLUME_BYTES / SectorVersions.BYTES;

  private final Initiator initiator =
      new Initiator(
          InitiatorOptions.DEFAULT
              .withQueueDepth(128)
              .withKeepAlive(DETECTION.dividedBy(2), DETECTION.dividedBy(2))
              .withTimeouts(
                  TIMEOUT,
                  InitiatorOptions.DEFAULT.loginTimeout(),
                  TIMEOUT.multipliedBy(2),
                  TIMEOUT.multipliedBy(2)));
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final List<LoadSession> sessions = new CopyOnWriteArrayList<>();
  private final List<SectorVersions> volumes = new ArrayList<>();
  private final FragileCluster cluster;
  private final Random random;
  private long requestsOfClosed;
  private boolean isRunning;
  private boolean maySync = true;
  private boolean isOnlyWriteBack;

  MixedLoad(FragileCluster cluster, long seed) {
    this.cluster = cluster;
    this.random = new Random(seed);
  }

  /** Logs in, fills the volumes durably, and begins. */
  void start() {
    cluster
        .copies()
        .volumes()
        .forEach(name -> volumes.add(new SectorVersions(name, SECTORS, random.nextLong())));
    logIn();
    oneForEachVolume().forEach(session -> session.write(0, SECTORS, true));
    hold();
    timer.scheduleWithFixedDelay(this::step, 0, STEP_MILLIS, TimeUnit.MILLISECONDS);
    setRunning(true);
  }

  /** Opens all sessions. */
  void logIn() {
    for (SectorVersions volume : volumes) {
      cluster.servers().forEach(server -> sessions.add(open(server, volume)));
    }
  }

  /** Logs in until it is that server's turn. */
  private LoadSession open(Server server, SectorVersions volume) {
    long seed = random.nextLong();
    boolean isWriteBack = cluster.copies().isWriteBack(volume.volume());
    DeviceUrl url = cluster.group().url(volume.volume());
    return Awaitility.await("a session at " + server.id())
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(20))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () -> new LoadSession(server, volume, initiator.open(url), isWriteBack, seed),
            this::keepIfAtHome);
  }

  private boolean keepIfAtHome(LoadSession session) {
    boolean isAtHome = session.isAt(session.home());
    if (!isAtHome) {
      close(session);
    }
    return isAtHome;
  }

  private synchronized void step() {
    if (isRunning) {
      active().forEach(session -> session.step(maySync));
    }
  }

  private synchronized void setRunning(boolean runs) {
    isRunning = runs;
  }

  /** No flush and no FUA from now on. */
  synchronized void stopSyncing() {
    maySync = false;
  }

  /** Stops the I/O to the write-through volumes, and returns the sessions that continue. */
  synchronized List<LoadSession> keepOnlyWriteBack() {
    isOnlyWriteBack = true;
    return active();
  }

  private List<LoadSession> active() {
    return sessions.stream().filter(session -> !isOnlyWriteBack || session.isWriteBack()).toList();
  }

  /** Starts no more requests, and waits for the requests in flight. */
  void hold() {
    setRunning(false);
    await("all requests end", () -> sessions.stream().allMatch(LoadSession::isIdle));
  }

  /** Resumes after {@link #hold}, with sessions at every server again. */
  void resume() {
    for (int i = 0; i < sessions.size(); i++) {
      LoadSession session = sessions.get(i);
      if (!keepIfAtHome(session)) {
        sessions.set(i, open(session.home(), session.sectors()));
      }
    }
    setRunning(true);
  }

  /** Holds the load, reads and checks all sectors, and returns each volume's bytes. */
  Map<String, byte[]> readAll() {
    hold();
    Map<String, byte[]> images = new HashMap<>();
    oneForEachVolume()
        .forEach(session -> images.put(session.sectors().volume(), session.read(0, SECTORS)));
    hold();
    return images;
  }

  /** The hosts lose power too, and resend nothing. */
  void losePower() {
    setRunning(false);
    sessions.forEach(LoadSession::check);
    sessions.forEach(this::close);
    sessions.clear();
    volumes.forEach(SectorVersions::losePower);
  }

  List<LoadSession> sessions() {
    return List.copyOf(sessions);
  }

  long requests() {
    return requestsOfClosed + sessions.stream().mapToLong(LoadSession::begun).sum();
  }

  /**
   * Waits until each session has the answers to all its requests so far, and to the given number of
   * further requests.
   */
  void awaitRequests(List<LoadSession> which, int more) {
    Map<LoadSession, Long> goals = new HashMap<>();
    which.forEach(session -> goals.put(session, session.begun() + more));
    await(
        "I/O continues",
        () -> which.stream().allMatch(session -> session.answered() >= goals.get(session)));
  }

  /** Waits for a condition, but throws an I/O error or a wrong read at once. */
  void await(String what, Callable<Boolean> condition) {
    try {
      Awaitility.await(what)
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(50))
          .pollInSameThread()
          .until(
              () -> {
                boolean isMet = condition.call();
                sessions.forEach(LoadSession::check);
                return isMet;
              });
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          "not within %s: %s%n%s%n%s".formatted(TIMEOUT, what, sessions, cluster.copies()), e);
    }
  }

  private List<LoadSession> oneForEachVolume() {
    return sessions.stream().filter(session -> session.home() == cluster.servers().get(0)).toList();
  }

  private void close(LoadSession session) {
    requestsOfClosed += session.begun();
    session.device().close();
  }

  @Override
  public void close() {
    setRunning(false);
    timer.shutdownNow();
    sessions.forEach(this::close);
    initiator.close();
  }
}
