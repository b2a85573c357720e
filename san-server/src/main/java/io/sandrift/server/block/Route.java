package io.sandrift.server.block;

import io.netty.util.concurrent.EventExecutor;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes the block requests of one nexus (an iSCSI session's identity) to the servers that hold the
 * data. It sends a request to the primary of its partition (see {@link RequestRetry}), or to all
 * primaries of its range (see {@link RangeRequestRetry}).
 *
 * <p>Requests arrive on any thread, mostly on the nexus's own event loop. Remote primaries are
 * called on that loop, and local partitions on the calling thread.
 */
public final class Route implements Stage, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Route.class);

  /** For how long a primary's answer allows reads of this server's secondary replicas. */
  private static final long READS_HERE_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * The data that a route leads to.
   *
   * @param viewNumber the branch or the point that the nexus has logged in to
   */
  public record Destination(
      StripeLayout layout, MapSource maps, long viewNumber, ReadCounts reads) {}

  /** What is known of another server, as a primary. */
  private static final class Contact {
    private final LongAdder operations = new LongAdder();
    private volatile long readsHereUntil = System.nanoTime();
  }

  private final StripeLayout layout;
  private final MapSource maps;
  private final long viewNumber;
  private final ReadCounts reads;
  private final ServerId self;
  private final Stage local;
  private final PrimaryLocator owners;
  private final ScheduledExecutorService loop;
  private final Duration retryTimeout;
  private final WriteLease lease;
  private final Runnable onFenced;
  private final AtomicLong retryTokens = new AtomicLong();
  private final LongAdder localOperations = new LongAdder();
  private final LongAdder secondaryReads = new LongAdder();
  private final Map<ServerId, Contact> contacts = new ConcurrentHashMap<>();

  /** Touched on the loop only. */
  private final Map<ServerId, RemotePrimary> remotes = new HashMap<>();

  private volatile boolean isClosed;
  private volatile boolean isFenced;
  private volatile long lastCutOffDeadline = BlockRequest.NO_DEADLINE;

  /**
   * @param local the stage that leads to this server's own partitions; the caller closes it
   * @param owners creates the links to remote primaries
   * @param loop the nexus's thread, on which remote primaries are called
   * @param retryTimeout how long a request is retried
   * @param lease gives each change its deadline
   * @param onFenced told once, on any thread, when the nexus has been fenced
   */
  public Route(
      Destination destination,
      ServerId self,
      Stage local,
      PrimaryLocator owners,
      ScheduledExecutorService loop,
      Duration retryTimeout,
      WriteLease lease,
      Runnable onFenced) {
    this.layout = destination.layout();
    this.maps = destination.maps();
    this.viewNumber = destination.viewNumber();
    this.reads = destination.reads();
    this.self = self;
    this.local = local;
    this.owners = owners;
    this.loop = loop;
    this.retryTimeout = retryTimeout;
    this.lease = lease;
    this.onFenced = onFenced;
  }

  /** How many requests had their primary at this server. */
  public long localOperations() {
    return localOperations.sum();
  }

  /** How many requests had their primary at each other server. */
  public Map<ServerId, Long> remoteOperations() {
    Map<ServerId, Long> counts = new HashMap<>();
    contacts.forEach((server, contact) -> counts.put(server, contact.operations.sum()));
    return counts;
  }

  /** How many of the {@link #remoteOperations} were answered by a secondary replica here. */
  public long secondaryReads() {
    return secondaryReads.sum();
  }

  @Override
  public void submit(BlockRequest request) {
    RequestRetry attempts =
        request.operation().concernsBytes()
            ? new RequestRetry(this, request)
            : new RangeRequestRetry(this, request);
    attempts.begin();
  }

  /** Stops all retries, since a retried write could land after those of the host's next session. */
  @Override
  public void abandon() {
    close();
  }

  /** Closes the route. Requests in flight run to completion, and no new attempt begins. */
  @Override
  public void close() {
    isClosed = true;
    onLoop(
        () -> {
          List<RemotePrimary> links = new ArrayList<>(remotes.values());
          remotes.clear();
          links.forEach(RemotePrimary::close);
        });
  }

  /**
   * Opens links to all primaries now, which fences the requests that the nexus's earlier login left
   * behind. A link to an unreachable primary is opened later, before the first request to it.
   *
   * @return completes when every primary has answered or could not be reached; never fails
   */
  public CompletableFuture<Void> open() {
    CompletableFuture<Void> all = new CompletableFuture<>();
    boolean begun =
        onLoop(
            () -> {
              CompletableFuture<?>[] openings =
                  inSyncServers(map(), 0, layout.partitions()).stream()
                      .filter(owner -> !isHere(owner))
                      .map(owner -> remote(owner).open().exceptionally(failure -> null))
                      .toArray(CompletableFuture[]::new);
              CompletableFuture.allOf(openings)
                  .thenRun(() -> all.complete(null))
                  .exceptionally(FaultHandler::endOfChain);
            });
    if (!begun) {
      all.complete(null);
    }
    return all;
  }

  /** Whether it is closed, or its host's connection is. Nothing more is begun then. */
  public boolean isClosed() {
    return isClosed || lease.hasEnded();
  }

  /** For how long a write that has ended here may still reach a primary; mostly zero. */
  public Duration unsettledFor() {
    long deadline = lastCutOffDeadline;
    return deadline == BlockRequest.NO_DEADLINE
        ? Duration.ZERO
        : Duration.ofNanos(Math.max(0, deadline - DeadlineClock.SYSTEM.getAsLong()));
  }

  // ---- Used by the retry classes.

  StripeLayout layout() {
    return layout;
  }

  PartitionMap map() {
    return maps.current();
  }

  /** See {@link MapSource#refresh}. */
  CompletableFuture<PartitionMap> refresh(PartitionMap known) {
    return maps.refresh(known);
  }

  /** See {@link MapSource#expectChange}. */
  void expectChange() {
    maps.expectChange();
  }

  WriteLease lease() {
    return lease;
  }

  /**
   * Records that a change was in flight when its connection to the primary was lost, and may land
   * until this deadline.
   */
  synchronized void cutOff(long deadlineNanos) {
    if (lastCutOffDeadline == BlockRequest.NO_DEADLINE || deadlineNanos - lastCutOffDeadline > 0) {
      lastCutOffDeadline = deadlineNanos;
    }
  }

  boolean isFenced() {
    return isFenced;
  }

  boolean isHere(ServerId owner) {
    return owner.equals(self);
  }

  ServerId owner(PartitionMap map, long unit) {
    return map.entry(layout.partitionOf(unit)).primary();
  }

  /** The primaries of the given number of units, starting at {@code first}. */
  Set<ServerId> owners(PartitionMap map, long first, int units) {
    Set<ServerId> owners = new TreeSet<>();
    for (int i = 0; i < Math.min(units, layout.partitions()); i++) {
      owners.add(owner(map, first + i));
    }
    return owners;
  }

  /** All in-sync replicas of the given number of units, starting at {@code first}. */
  Set<ServerId> inSyncServers(PartitionMap map, long first, int units) {
    Set<ServerId> inSyncServers = new TreeSet<>();
    for (int i = 0; i < Math.min(units, layout.partitions()); i++) {
      inSyncServers.addAll(map.entry(layout.partitionOf(first + i)).inSync());
    }
    return inSyncServers;
  }

  RetryToken nextRetryToken() {
    return new RetryToken(retryTokens.incrementAndGet(), 0);
  }

  boolean hasTimedOut(long begunNanos) {
    return System.nanoTime() - begunNanos >= retryTimeout.toNanos();
  }

  /**
   * Whether a read may go to this server's secondary replica. The primary must have answered one
   * lately: that shows that it has fenced the host's earlier logins, and hasn't fenced this one.
   */
  boolean mayReadHere(PartitionState entry) {
    return entry.inSync().contains(self)
        && contact(entry.primary()).readsHereUntil - System.nanoTime() > 0;
  }

  /** A primary has answered a read that was sent at that time. */
  void readAnswered(ServerId primary, long sentNanos) {
    contact(primary).readsHereUntil = sentNanos + READS_HERE_NANOS;
  }

  void readHere(BlockRequest request) {
    request.setViewNumber(viewNumber);
    local.submit(request);
  }

  void countRead(@Nullable ServerId from, int bytes) {
    reads.count(from, bytes);
  }

  void countSecondaryRead(ServerId primary) {
    contact(primary).operations.increment();
    secondaryReads.increment();
  }

  private Contact contact(ServerId server) {
    Contact known = contacts.get(server);
    return known != null ? known : contacts.computeIfAbsent(server, first -> new Contact());
  }

  /** Submits a request to a primary, local or remote. */
  void submitTo(ServerId owner, BlockRequest request) {
    request.setViewNumber(viewNumber);
    if (isHere(owner)) {
      localOperations.increment();
      local.submit(request);
      return;
    }
    contact(owner).operations.increment();
    boolean begun =
        onLoop(
            () -> {
              if (isClosed) {
                request.end(IoStatus.UNAVAILABLE);
              } else {
                remote(owner).submit(request);
              }
            });
    if (!begun) {
      request.end(IoStatus.UNAVAILABLE);
    }
  }

  /** Runs the work after a pause; false if the nexus's thread has ended. */
  boolean later(Runnable work, long pauseMillis) {
    try {
      loop.schedule(FaultHandler.guarded(work), pauseMillis, TimeUnit.MILLISECONDS);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /** Records that the nexus is fenced: it has logged in again elsewhere, or its view is gone. */
  void fenced() {
    boolean isFirst;
    synchronized (this) {
      isFirst = !isFenced;
      isFenced = true;
    }
    if (isFirst) {
      onFenced.run();
    }
  }

  /** On the loop. */
  private RemotePrimary remote(ServerId server) {
    return remotes.computeIfAbsent(server, owners::find);
  }

  /** Returns false if the loop has ended, and the work won't be done. */
  private boolean onLoop(Runnable work) {
    if (loop instanceof EventExecutor executor && executor.inEventLoop()) {
      work.run();
      return true;
    }
    try {
      loop.execute(work);
      return true;
    } catch (RejectedExecutionException e) {
      LOG.debug("the nexus's thread has ended");
      return false;
    }
  }
}
