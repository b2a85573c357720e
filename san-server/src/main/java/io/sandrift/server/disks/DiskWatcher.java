package io.sandrift.server.disks;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds this server's added disks by their labels, wherever they are mounted, and opens them. It
 * then monitors their health, reports it to {@link Disks}, and closes a disk that has vanished.
 * Safe for all threads.
 */
final class DiskWatcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskWatcher.class);
  private static final Duration HEALTH_CHECK_INTERVAL = Duration.ofMillis(100);
  private static final Duration SEARCH_PAUSE = Duration.ofSeconds(2);
  private static final Duration RETRY = Duration.ofSeconds(30);
  private static final Duration LABEL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

  /** What must happen between the opening of a disk and its first use. */
  interface Preparation {
    void prepare(DiskList.Entry entry, AddedDisk disk) throws IOException;
  }

  private record Refusal(String reason, long atNanos) {}

  private final DiskSetup setup;
  private final Disks disks;
  private final DiskRegistry registry;
  private final DiskCounters counters;
  private final Preparation arrival;
  private final Worker healthChecks;
  private final Worker search;
  private final Map<Integer, AddedDisk> open = new ConcurrentHashMap<>();
  private final Map<Integer, Refusal> refusals = new ConcurrentHashMap<>();
  private final Map<Integer, CompletableFuture<?>> openings = new ConcurrentHashMap<>();
  private final Map<Path, CompletableFuture<Optional<DiskLabel>>> readings = new HashMap<>();
  private final Map<Integer, CompletableFuture<?>> closings = new ConcurrentHashMap<>();

  /** The disks that vanished before they could record a failed sync. */
  private final Set<Integer> withFailedSync = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean isStarted = new AtomicBoolean();

  /** Guarded by this. */
  private boolean isClosed;

  DiskWatcher(
      DiskSetup setup,
      Disks disks,
      DiskRegistry registry,
      DiskCounters counters,
      Preparation arrival) {
    this.healthChecks = new Worker("disk-health");
    this.search = new Worker("disk-search");
    this.setup = setup;
    this.disks = disks;
    this.registry = registry;
    this.counters = counters;
    this.arrival = arrival;
  }

  /** Looks for missing disks now and from now on. Waits a limited time for those that it finds. */
  void searchNow(Duration timeout) {
    if (!isStarted.getAndSet(true)) {
      healthChecks.every(HEALTH_CHECK_INTERVAL, this::checkHealth);
      search.every(SEARCH_PAUSE, this::searchMissing);
      counters.start();
    }
    refusals.clear();
    awaitAll(List.of(search.submit(this::searchMissing)), timeout);
    awaitAll(openings.values(), timeout);
  }

  Optional<Path> mountOf(int disk) {
    return Optional.ofNullable(open.get(disk)).map(AddedDisk::mount);
  }

  Optional<BlockDevice> deviceOf(int disk) {
    return Optional.ofNullable(open.get(disk)).flatMap(AddedDisk::device);
  }

  /** Why a disk that was found isn't open. */
  Optional<String> refusal(int disk) {
    return Optional.ofNullable(refusals.get(disk)).map(Refusal::reason);
  }

  private void checkHealth() {
    for (AddedDisk added : open.values()) {
      Disk.State state = added.checkState();
      synchronized (this) {
        Disk.State before = added.disk().state();
        if (state == before || before == Disk.State.GONE || !open.containsValue(added)) {
          continue;
        }
        disks.setState(added.disk(), state);
      }
      if (state == Disk.State.GONE) {
        LOG.warn("The disk at {} is gone; other copies take over", added.mount());
        release(added);
      } else if (state == Disk.State.WORKING) {
        LOG.info("The disk at {} works again", added.mount());
        search.execute(disks::reopenLocations);
      } else {
        LOG.warn(
            "The disk at {} is {}; other copies take over",
            added.mount(),
            state.hasFailed() ? "failed" : "hung");
      }
    }
  }

  /**
   * Closes a disk that has vanished, so that its file system can be checked and mounted again. It
   * is then looked for like one that was missing at the start, but only once it is closed.
   */
  private synchronized void release(AddedDisk added) {
    int number = added.disk().number();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    closings.put(number, released);
    close(number)
        .thenRun(
            () -> {
              if (!added.disk().store().isHealthy()) {
                withFailedSync.add(number);
              }
              released.complete(true);
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  /** Whether a disk that has vanished still has open files. */
  boolean isClosing(int disk) {
    CompletableFuture<?> closing = closings.get(disk);
    return closing != null && !closing.isDone();
  }

  private void searchMissing() {
    openings.values().removeIf(CompletableFuture::isDone);
    List<DiskList.Entry> missing = registry.list().disks().stream().filter(this::isWanted).toList();
    if (missing.isEmpty()) {
      return;
    }
    Map<Path, DiskLabel> labels = readLabels();
    for (DiskList.Entry entry : missing) {
      List<Path> found =
          labels.keySet().stream()
              .filter(path -> Objects.requireNonNull(labels.get(path)).id().equals(entry.id()))
              .toList();
      if (found.size() > 1) {
        refuse(entry, Words.listed(found) + " have the same label; unmount the copy");
      } else if (found.isEmpty()) {
        refusals.remove(entry.number());
      } else {
        openings.put(entry.number(), onOwnThread(() -> open(entry, found.get(0))));
      }
    }
  }

  private boolean isWanted(DiskList.Entry entry) {
    Refusal refusal = refusals.get(entry.number());
    return !entry.use().isGivenUp()
        && !openings.containsKey(entry.number())
        && disks.find(entry.number()).isEmpty()
        && !isClosing(entry.number())
        && (refusal == null || System.nanoTime() - refusal.atNanos() > RETRY.toNanos());
  }

  /** A mount that hangs keeps one thread, and is left out until it answers. */
  private Map<Path, DiskLabel> readLabels() {
    readings.values().removeIf(CompletableFuture::isDone);
    try {
      for (Path mount : DiskLabel.mountsBelow(setup.root())) {
        if (open.values().stream().noneMatch(added -> added.mount().equals(mount))) {
          readings.computeIfAbsent(mount, first -> onOwnThread(() -> DiskLabel.read(mount)));
        }
      }
    } catch (IOException e) {
      LOG.debug("{} can't be listed: {}", setup.root(), e.toString());
    }
    awaitAll(readings.values(), LABEL_TIMEOUT);
    Map<Path, DiskLabel> labels = new TreeMap<>();
    readings.forEach(
        (mount, reading) ->
            reading
                .exceptionally(unreadable -> Optional.empty())
                .getNow(Optional.empty())
                .ifPresent(label -> labels.put(mount, label)));
    return labels;
  }

  private boolean open(DiskList.Entry entry, Path mount) {
    AddedDisk added = null;
    try {
      if (withFailedSync.contains(entry.number())) {
        AddedDisk.noteFailedSync(mount);
        withFailedSync.remove(entry.number());
      }
      updateLabel(entry, mount);
      added = AddedDisk.open(entry.number(), mount, setup.options());
      arrival.prepare(entry, added);
      if (admit(entry, added)) {
        disks.reopenLocations();
        LOG.info("Disk {} at {} is open", entry.name(), mount);
        return true;
      }
    } catch (IOException | StoreException | RuntimeException e) {
      FaultHandler.reportIfBug("Opening " + mount, e);
      refuse(entry, mount + " can't be opened: " + e.getMessage());
    }
    if (added != null) {
      counters.exclude(added.disk());
      added.close().join();
    }
    return false;
  }

  /**
   * Updates the label to name the current data directory. If the disk can't be written, the health
   * check notices that later.
   */
  private void updateLabel(DiskList.Entry entry, Path mount) {
    try {
      DiskLabel current = DiskLabel.of(entry.id(), setup);
      if (DiskLabel.read(mount)
          .filter(found -> found.id().equals(entry.id()) && !found.equals(current))
          .isPresent()) {
        current.write(mount);
      }
    } catch (IOException e) {
      LOG.warn("The label of {} still names a former data directory: {}", mount, e.toString());
    }
  }

  /** False if the disk is abandoned or being erased, or the server stops. */
  private synchronized boolean admit(DiskList.Entry entry, AddedDisk added) {
    if (isClosed
        || registry
            .list()
            .find(now -> now.number() == entry.number() && !now.use().isGivenUp())
            .isEmpty()) {
      return false;
    }
    refusals.remove(entry.number());
    open.put(entry.number(), added);
    disks.first().store().times().include(added.disk().store().times());
    disks.add(added.disk());
    return true;
  }

  private void refuse(DiskList.Entry entry, String reason) {
    if (!refusal(entry.number()).equals(Optional.of(reason))) {
      LOG.error("Disk {} is not used: {}", entry.name(), reason);
    }
    refusals.put(entry.number(), new Refusal(reason, System.nanoTime()));
  }

  /** Stops using a disk at once. The future completes when its files are closed. */
  synchronized CompletableFuture<?> close(int number) {
    AddedDisk added = open.remove(number);
    if (added == null) {
      return CompletableFuture.completedFuture(null);
    }
    disks.remove(added.disk());
    counters.exclude(added.disk());
    disks.first().store().times().exclude(added.disk().store().times());
    return added.close();
  }

  @Override
  public void close() {
    healthChecks.close();
    search.close();
    List<CompletableFuture<?>> awaited = new ArrayList<>(openings.values());
    awaited.addAll(closings.values());
    synchronized (this) {
      isClosed = true;
      for (AddedDisk added : List.copyOf(open.values())) {
        boolean hangs = added.disk().state() == Disk.State.HUNG;
        CompletableFuture<?> closed = close(added.disk().number());
        if (!hangs) {
          awaited.add(closed);
        }
      }
    }
    awaitAll(awaited, CLOSE_TIMEOUT);
  }

  <T> CompletableFuture<T> onOwnThread(Callable<T> work) {
    Worker thread = new Worker("disk-open");
    CompletableFuture<T> result = thread.submit(work);
    thread.finish();
    return result;
  }

  static void awaitAll(Collection<? extends CompletableFuture<?>> futures, Duration timeout) {
    CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .exceptionally(failure -> null)
        .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }
}
