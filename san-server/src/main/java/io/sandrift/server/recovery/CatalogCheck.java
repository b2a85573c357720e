package io.sandrift.server.recovery;

import io.sandrift.load.ensemble.ConnectionGate;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.replication.protocol.RestoreDetection;
import io.sandrift.volume.cache.ZnodeWatch;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects whether this server's data directory or ZooKeeper was restored from a backup, by
 * comparing the two at startup and after each reconnection. In between, it keeps the disk's copy of
 * the catalog up to date. Once the two contradict each other, it saves nothing more.
 *
 * <p>Safe for all threads. The copy is changed by the starting thread, and from {@link #begin} on
 * only by the thread {@code catalog-copy}.
 */
public final class CatalogCheck implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogCheck.class);
  private static final Duration SAVE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The minimum interval between two reads of changed maps that nobody waits for, over the whole
   * cluster.
   */
  private static final Duration MAP_INTERVAL = Duration.ofMillis(50);

  private final CuratorFramework zookeeper;
  private volatile boolean hasCreatedIdentity;
  private final ServerId self;
  private final UUID dataId;
  private final Path directory;
  private final BooleanSupplier hasStoredVolumes;
  private final CatalogCopy copy;
  private final ServerCounter counter;
  private final CheckedServers checked;
  private final Worker thread = new Worker("catalog-copy");
  private final ZnodeWatch watch;
  private final CompletableFuture<String> contradiction = new CompletableFuture<>();

  private volatile ClusterIdentity identity = ClusterIdentity.NONE;
  private volatile Set<ServerId> counted = Set.of();
  private volatile long checkedSession;
  private final AtomicLong changes = new AtomicLong();

  /** What a start has found. */
  public sealed interface Result {
    /** The disk and ZooKeeper agree. */
    record Current() implements Result {}

    /** The disk's replicas must be removed from their in-sync sets before {@link #begin}. */
    record OldDisk(String reason) implements Result {}

    /**
     * The server must wait for a recovery.
     *
     * @param isAhead whether its own disk contradicts ZooKeeper, and not only another server's
     */
    record OldCatalog(String reason, boolean isAhead) implements Result {}
  }

  /**
   * Reads the disk, and changes nothing.
   *
   * @param directory inside the store's, so that the two are backed up together
   */
  public CatalogCheck(
      CuratorFramework zookeeper,
      ServerId self,
      UUID dataId,
      Path directory,
      BooleanSupplier hasStoredVolumes)
      throws IOException {
    this.zookeeper = zookeeper;
    this.self = self;
    this.dataId = dataId;
    this.directory = directory;
    this.hasStoredVolumes = hasStoredVolumes;
    this.copy = new CatalogCopy(file());
    this.counter = new ServerCounter(zookeeper, self, directory.resolve("counter.v1"));
    this.checked = new CheckedServers(zookeeper, self, System::nanoTime);
    this.watch =
        new ZnodeWatch(
            zookeeper,
            Stream.concat(CatalogPaths.SAVED.stream(), Stream.of(CatalogPaths.CLUSTER)).toList(),
            new Follower(),
            thread);
  }

  /**
   * Compares the disk with ZooKeeper. If the disk is ahead, it tells all servers.
   *
   * @throws CatalogException if ZooKeeper doesn't answer, or isn't this cluster's
   */
  public Result atStart() {
    ZnodeTrees.sync(zookeeper);
    Optional<String> told = publishedContradiction();
    Reading reading = readAndCompare();
    CatalogComparison comparison = reading.comparison();
    if (comparison.verdict() == CatalogComparison.Verdict.OTHER_CLUSTER) {
      throw new CatalogRefusedException(
          comparison.reason() + "; nothing was changed. Correct zookeeper.connect or data-dir");
    }
    if (comparison.verdict() == CatalogComparison.Verdict.OLD_CATALOG) {
      String reason = comparison.reason() + ", says server " + self;
      if (told.isEmpty()) {
        publishContradiction(reason);
      }
      return new Result.OldCatalog(reason, true);
    }
    if (told.isPresent()) {
      return new Result.OldCatalog(told.get(), false);
    }
    if (counter.state().equals(CounterFile.State.NONE)
        && hasStoredVolumes.getAsBoolean()
        && !reading.catalog().znodes().containsKey(DeletionMarks.SERVERS + "/" + self)) {
      throw new CatalogRefusedException(
          "ZooKeeper doesn't know server '"
              + self
              + "', whose store has volumes and no copy of the catalog yet; nothing was changed. Correct zookeeper.connect, or restore ZooKeeper's data");
    }
    return comparison.verdict() == CatalogComparison.Verdict.OLD_DISK
        ? new Result.OldDisk(comparison.reason())
        : new Result.Current();
  }

  /**
   * Declares the disk current, saves the catalog, and follows it from now on.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public void begin() throws IOException {
    identity = findOrCreateIdentity();
    Files.createDirectories(directory);
    DurableFiles.syncName(directory);
    counter.raiseAtStart(identity);
    watch.load();
  }

  /** Completes, with the reason, if the disk and ZooKeeper stop agreeing while the server runs. */
  public CompletableFuture<String> contradiction() {
    return contradiction.copy();
  }

  /**
   * Whether this server may connect to the ZooKeeper behind a probe; see {@link ConnectionGate}. A
   * failover may be waiting, so this takes a few requests, however large the catalog is. The whole
   * comparison follows once the server is connected.
   */
  public boolean admits(ZooKeeper probe) throws KeeperException, InterruptedException {
    if (!identity.equals(ClusterIdentity.NONE) && !contradiction.isDone()) {
      new CatalogProbe(probe)
          .contradiction(identity, self, counter, copy.newest())
          .ifPresent(contradiction::complete);
    }
    return !contradiction.isDone();
  }

  /** The copy on the disk. Blocks. */
  public SavedCatalog saved() throws IOException {
    return file().read();
  }

  /** The last value of the counter that ZooKeeper may have had. */
  public long counter() {
    return counter.state().sent();
  }

  public ClusterIdentity identity() {
    return identity;
  }

  /** Completes once the disk has all changes so far; of the partition maps, only this one's. */
  CompletableFuture<Void> save(VolumeId lineage) {
    return watch
        .catchUpWith(ZooKeeperVolumeCatalog.mapPath(lineage))
        .thenRun(this::requireAgreement)
        .orTimeout(SAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Why the copy is behind, if the disk doesn't take it. */
  Optional<IOException> saveFailure() {
    return copy.failure();
  }

  /** Whether this server has checked the ZooKeeper that it is connected to. Doesn't block. */
  boolean agrees() {
    return !contradiction.isDone() && checkedSession == ZnodeTrees.session(zookeeper);
  }

  /** A server without a counter runs an earlier version, which can't check. Doesn't block. */
  boolean isChecked(ServerId server) {
    return checked.contains(server) || !counted.contains(server);
  }

  /** The servers that have a counter. */
  Set<ServerId> counted() {
    return counted;
  }

  /** Rises whenever the catalog changes. */
  long changes() {
    return changes.get();
  }

  /** Counts absent servers as checked, at an operator's request. Blocks. */
  void waive(Set<ServerId> servers) {
    requireAgreement();
    checked.update(checkedSession, servers);
  }

  /** Blocks. */
  void raiseCounter() throws IOException {
    if (!agrees() || !zookeeper.getZookeeperClient().isConnected()) {
      throw new UnavailableException("ZooKeeper is away, or not checked yet");
    }
    if (counter.raise() != RestoreDetection.Age.CURRENT) {
      contradict("this server's counters on its disk and in ZooKeeper differ");
    }
  }

  /** Saves the other servers' counters, by which a recovery recognises their old disks. */
  void saveCounters() {
    thread.execute(
        () -> {
          try {
            if (copy.failure().isPresent()) {
              watch.reload();
            } else if (agrees()) {
              copy.add(readCounters());
            }
          } catch (CatalogException e) {
            LOG.debug("The counters are saved later: {}", e.getMessage());
          }
        });
  }

  /** To be called several times a minute. Doesn't block. */
  void tick() {
    checked.tick();
  }

  @Override
  public void close() {
    watch.close();
    // The next start may be in this process, and must be alone with the file.
    thread.awaitEnd(Duration.ofSeconds(2));
  }

  private record Reading(
      List<ChildData> znodes, SavedCatalog catalog, CatalogComparison comparison) {}

  /** Reading a tree isn't atomic, so a deletion can make it look old once. */
  private Reading readAndCompare() {
    Reading first = readOnce();
    return first.comparison().verdict() == CatalogComparison.Verdict.OLD_CATALOG
        ? readOnce()
        : first;
  }

  private Reading readOnce() {
    RestoreDetection.Age counters = counter.compare();
    List<ChildData> znodes = SavedCatalog.readZnodes(zookeeper);
    SavedCatalog catalog = SavedCatalog.of(ClusterIdentity.read(zookeeper), znodes, List.of());
    CatalogComparison.Disk disk =
        copy.facts(dataId, counter.state().identity(), hasStoredVolumes.getAsBoolean());
    return new Reading(znodes, catalog, CatalogComparison.of(disk, counters, catalog));
  }

  private SavedCatalog readCounters() {
    SavedCatalog counters = ServerCounter.readAll(zookeeper, identity);
    counted = Set.copyOf(counters.counters().keySet());
    return counters;
  }

  private CatalogFile file() {
    return new CatalogFile(directory.resolve("catalog.v1"));
  }

  /** Whether ZooKeeper knew of no cluster when this server began. */
  public boolean hasCreatedIdentity() {
    return hasCreatedIdentity;
  }

  private ClusterIdentity findOrCreateIdentity() {
    if (ClusterIdentity.read(zookeeper).equals(ClusterIdentity.NONE)) {
      createIfMissing(CatalogPaths.IDENTITY, new ClusterIdentity(UUID.randomUUID(), 1, 0).encode());
      hasCreatedIdentity = true;
    }
    return ClusterIdentity.read(zookeeper);
  }

  private Optional<String> publishedContradiction() {
    return Znodes.find(zookeeper, CatalogPaths.OUTDATED)
        .map(znode -> new String(znode.getData(), StandardCharsets.UTF_8));
  }

  private void publishContradiction(String reason) {
    createIfMissing(CatalogPaths.OUTDATED, reason.getBytes(StandardCharsets.UTF_8));
  }

  private void createIfMissing(String path, byte[] data) {
    ZnodeTrees.asking(
        () -> {
          try {
            return zookeeper.create().creatingParentsIfNeeded().forPath(path, data);
          } catch (KeeperException.NodeExistsException e) {
            return path;
          }
        });
  }

  private void contradict(String reason) {
    contradiction.complete(reason);
    requireAgreement();
  }

  private void requireAgreement() {
    if (contradiction.isDone()) {
      throw new UnavailableException(contradiction.join());
    }
  }

  /** Reads what changes, on {@code catalog-copy}. */
  private final class Follower implements ZnodeWatch.Reader {
    @Override
    public void readAll() {
      if (contradiction.isDone()) {
        return;
      }
      long session = ZnodeTrees.session(zookeeper);
      Reading reading = readAndCompare();
      if (reading.comparison().verdict() != CatalogComparison.Verdict.CURRENT) {
        contradict(reading.comparison().reason());
      }
      requireSameCluster();
      SavedCatalog counters = readCounters();
      requireSession(session);
      copy.see(reading.znodes());
      copy.replace(SavedCatalog.merged(List.of(reading.catalog(), counters)));
      checked.checkedIn(session);
      checkedSession = session;
      changes.incrementAndGet();
    }

    @Override
    public void read(Collection<String> paths) {
      if (contradiction.isDone()) {
        return;
      }
      if (paths.stream().anyMatch(path -> path.startsWith(CatalogPaths.CLUSTER))) {
        requireSameCluster();
        readCounters();
        requireSession(checkedSession);
        checked.update(checkedSession, Set.of());
      }
      Set<String> saved = new LinkedHashSet<>();
      for (String path : paths) {
        if (CatalogPaths.isSaved(path)) {
          saved.add(path);
          if (!CatalogPaths.SAVED.contains(path)) {
            saved.add(ZKPaths.getPathAndNode(path).getPath());
          }
        }
      }
      List<ChildData> found = Znodes.read(zookeeper, List.copyOf(saved));
      requireSession(checkedSession);
      copy.update(saved, found);
      changes.incrementAndGet();
    }

    private void requireSameCluster() {
      publishedContradiction().ifPresent(CatalogCheck.this::contradict);
      if (!ClusterIdentity.read(zookeeper).equals(identity)) {
        contradict("the catalog in ZooKeeper was replaced");
      }
    }

    /** Reads are retried in a new session, which may be with another ZooKeeper. */
    private void requireSession(long session) {
      if (session != ZnodeTrees.session(zookeeper)) {
        throw new UnavailableException("the ZooKeeper session has changed");
      }
    }

    @Override
    public boolean isPaced(String path) {
      return path.startsWith(ZooKeeperVolumeCatalog.MAPS);
    }

    @Override
    public Duration pause() {
      return MAP_INTERVAL.multipliedBy(Math.max(1, counted.size()));
    }
  }
}
