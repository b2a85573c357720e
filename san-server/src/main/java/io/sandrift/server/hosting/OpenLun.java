package io.sandrift.server.hosting;

import io.netty.channel.EventLoop;
import io.sandrift.server.block.NoSpaceRetry;
import io.sandrift.server.block.Route;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.block.WriteLease;
import io.sandrift.server.block.WriteLossReporter;
import io.sandrift.server.hosting.ServedVolumes.Requests;
import io.sandrift.server.net.Trace;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.Volume;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A volume or a published snapshot that is open for I/O at this server, together with its logins.
 * Each login stays bound to the version of the data (a snapshot, or the volume's writable branch of
 * the snapshot tree) that it began with, so a rollback ends the login. Opened, changed and closed
 * on {@link CatalogFollower}'s thread; queried on any thread.
 */
final class OpenLun implements AutoCloseable {

  /**
   * One nexus's access to the disk.
   *
   * @param device reaches the disk's bytes
   * @param release ends the access; run once the nexus's I/O has ended
   */
  record NexusDevice(StripedDevice device, OpenLineage.LoginPath way, Runnable release) {}

  private record Login(OpenLineage.LoginPath way, Runnable onFenced) {}

  private final OpenLineage lineage;
  private final EventLoop loop;
  private final StripedDevice unrouted;
  private final Map<String, Login> logins = new ConcurrentHashMap<>();
  private final PublishedLun online;

  /** This server's own route, for the flush of a snapshot and for copies from this disk. */
  private volatile OpenLineage.LoginPath own;

  /** The logins that have begun and aren't released. Guarded by this, like the fields below. */
  private int users;

  private long usedAtNanos;
  private long ownOperations;
  private boolean isRetired;

  private OpenLun(
      OpenLineage lineage, PublishedLun online, OpenLineage.LoginPath own, EventLoop loop) {
    this.usedAtNanos = System.nanoTime();
    LunSpec disk = online.disk();
    StripedDevice bytes = StripedDevice.unrouted(lineage.layout(), disk.sizeBytes());
    this.lineage = lineage;
    this.online = online;
    this.own = own;
    this.loop = loop;
    this.unrouted = disk.isSnapshot() ? bytes.readOnly() : bytes;
  }

  /**
   * Blocks on ZooKeeper.
   *
   * @param loop the event loop of this server's own route
   * @throws CatalogException if ZooKeeper doesn't answer, or the volume is deleted
   */
  static OpenLun of(OpenLineage lineage, PublishedLun online, EventLoop loop) {
    LunSpec disk = online.disk();
    if (disk.viewNumber(lineage.lineage()).isEmpty()) {
      // A clone may appear in the catalog before it appears in the cached lineage.
      lineage.catchUp();
    }
    long view =
        disk.viewNumber(lineage.lineage())
            .orElseThrow(
                () ->
                    new CatalogRefusedException(
                        "volume '" + disk.name() + "' doesn't exist any more"));
    return new OpenLun(lineage, online, lineage.openOwn(disk.nexuses(), view, loop), loop);
  }

  LunSpec disk() {
    return online.disk();
  }

  /** The volume that it is, or is a snapshot of. */
  Volume volume() {
    return online.volume();
  }

  OpenLineage lineage() {
    return lineage;
  }

  /** Returns the disk as a device that uses this server's own route. */
  StripedDevice device() {
    return unrouted.by(own.route());
  }

  /** Grows to the given size in bytes; does nothing if already that large. */
  void grow(long sizeBytes) {
    if (sizeBytes > unrouted.length()) {
      unrouted.grow(sizeBytes);
    }
  }

  /** Resets the idle timer; returns false if the disk is already closed. */
  synchronized boolean use() {
    usedAtNanos = System.nanoTime();
    return !isRetired;
  }

  private synchronized void countUsers(int more) {
    users += more;
    usedAtNanos = System.nanoTime();
  }

  /**
   * If the disk has been idle for the given time, makes every later {@link #use} fail, and returns
   * true.
   */
  synchronized boolean retireIfUnusedFor(Duration time) {
    Route route = own.route();
    long operations = route.localOperations() + remoteOperations(route);
    if (operations != ownOperations) {
      ownOperations = operations;
      usedAtNanos = System.nanoTime();
    }
    isRetired = users == 0 && System.nanoTime() - usedAtNanos >= time.toNanos();
    return isRetired;
  }

  private static long remoteOperations(Route route) {
    return route.remoteOperations().values().stream().mapToLong(Long::longValue).sum();
  }

  int sessions() {
    return logins.size();
  }

  /** Logs a nexus in; see {@code NexusOpener}. */
  CompletableFuture<NexusDevice> open(
      String nexus, WriteLease lease, Trace trace, EventLoop itsLoop, Runnable onFenced) {
    countUsers(1);
    return lineage
        .open(disk().nexuses().name(nexus), this::newestView, lease, trace, itsLoop, onFenced)
        .whenComplete(
            (way, failure) -> {
              if (failure != null) {
                countUsers(-1);
              }
            })
        .thenApply(way -> enter(nexus, new Login(way, onFenced)));
  }

  /**
   * Logs in for one EXTENDED COPY to this disk. That isn't a session, but keeps the disk open.
   *
   * @param viewNumber the value of {@link #ownViewNumber} when the copy began
   */
  CompletableFuture<NexusDevice> openForCopy(long viewNumber, WriteLease lease, EventLoop itsLoop) {
    countUsers(1);
    return lineage
        .openFirst(disk().nexuses().name("copy/" + UUID.randomUUID()), viewNumber, lease, itsLoop)
        .whenComplete(
            (way, failure) -> {
              if (failure != null) {
                countUsers(-1);
              }
            })
        .thenApply(
            way ->
                new NexusDevice(
                    unrouted.by(new NoSpaceRetry(way.route(), way.route(), online.space())),
                    way,
                    () -> {
                      way.release().run();
                      countUsers(-1);
                    }));
  }

  /** The view that {@link #device} shows. */
  long ownViewNumber() {
    return own.viewNumber();
  }

  private NexusDevice enter(String nexus, Login login) {
    AtomicBoolean isReleased = new AtomicBoolean();
    logins.put(nexus, login);
    endIfRolledBack(login);
    WriteLossReporter notice =
        new WriteLossReporter(
            login.way().route(),
            lineage.layout(),
            lineage::map,
            lineage.replicas().notices(),
            disk().nexuses().name(nexus));
    notice.start();
    return new NexusDevice(
        unrouted.by(new NoSpaceRetry(notice, login.way().route(), online.space())),
        login.way(),
        () -> {
          logins.remove(nexus, login);
          login.way().release().run();
          if (!isReleased.getAndSet(true)) {
            countUsers(-1);
          }
        });
  }

  private void endIfRolledBack(Login login) {
    if (login.way().viewNumber() != newestView()) {
      login.onFenced().run();
    }
  }

  private long newestView() {
    return online.follow(lineage.lineage());
  }

  boolean wasRolledBackLately() {
    return online.wasRolledBackLately();
  }

  /**
   * After a rollback, ends the logins to the old branch and reopens {@link #device}. Blocks.
   *
   * @return whether there was a rollback
   */
  boolean followRollback() {
    OpenLineage.LoginPath before = own;
    long view = newestView();
    if (view == before.viewNumber()) {
      return false;
    }
    logins.values().forEach(this::endIfRolledBack);
    own = lineage.openOwn(disk().nexuses(), view, loop);
    before.release().run();
    return true;
  }

  /** Returns the route of a nexus that is logged in here, for its counters. */
  Optional<Route> route(String nexus) {
    return Optional.ofNullable(logins.get(nexus)).map(login -> login.way().route());
  }

  /** Counts the requests of its present sessions. */
  Requests requests() {
    long local = 0;
    long all = 0;
    for (Login login : logins.values()) {
      Route route = login.way().route();
      local += route.localOperations() + route.secondaryReads();
      all += route.localOperations() + remoteOperations(route);
    }
    return new Requests(Math.min(local, all), all);
  }

  @Override
  public void close() {
    own.release().run();
  }
}
