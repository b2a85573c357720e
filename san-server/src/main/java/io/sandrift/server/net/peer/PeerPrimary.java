package io.sandrift.server.net.peer;

import io.netty.channel.EventLoop;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.NexusEpochs;
import io.sandrift.server.block.RemotePrimary;
import io.sandrift.volume.catalog.LineageSpec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the block requests of one nexus (a host session) to another server, which is the primary
 * of some of the volume's partitions. Confined to the nexus's event loop.
 *
 * <p>The nexus is opened at the peer before the first request over a connection. Unless this is the
 * login itself, the nexus's epoch (the number of its newest login) is looked up first, and only
 * after the connection is established. The reason is that a restarted peer has forgotten which
 * logins it had fenced, and this server may have missed a newer login during a pause.
 */
public final class PeerPrimary implements RemotePrimary {

  /** Most requests that wait for the opening; further ones are refused and retried. */
  private static final int MAX_WAITING = 4096;

  /** How long requests wait for the opening. Then they are retried, perhaps at a newer primary. */
  private static final Duration WAIT_TIMEOUT = Duration.ofMillis(200);

  /** Timeout for reading the epoch from ZooKeeper. */
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);

  private final PeerLinks links;
  private final EventLoop loop;
  private final ServerId server;
  private final LineageSpec volume;
  private final NexusLogin login;
  private final NexusEpochs epochs;
  private final ArrayDeque<BlockRequest> waiting = new ArrayDeque<>();
  private final List<CompletableFuture<Void>> openings = new ArrayList<>();

  /** The connection over which the nexus is open, or was last open. */
  private @Nullable PeerConnection connection;

  private int handle;
  private int openingsSent;
  private boolean isOpening;
  private boolean isWaitTimed;
  private boolean isFenced;
  private boolean isClosed;

  /**
   * @param loop the nexus's event loop, on which all methods are called
   */
  public PeerPrimary(
      PeerLinks links,
      EventLoop loop,
      ServerId server,
      LineageSpec volume,
      NexusLogin login,
      NexusEpochs epochs) {
    this.links = links;
    this.loop = loop;
    this.server = server;
    this.volume = volume;
    this.login = login;
    this.epochs = epochs;
  }

  @Override
  public CompletableFuture<Void> open() {
    CompletableFuture<Void> opening = new CompletableFuture<>();
    if (isOpen()) {
      opening.complete(null);
    } else {
      openings.add(opening);
      begin(true);
    }
    return opening;
  }

  @Override
  public void submit(BlockRequest request) {
    PeerConnection open = connection;
    if (isFenced) {
      request.end(IoStatus.FENCED);
    } else if (isClosed || waiting.size() >= MAX_WAITING) {
      request.end(IoStatus.UNAVAILABLE);
    } else if (open != null && open.isOpen() && !isOpening) {
      open.submit(handle, request);
    } else {
      waiting.add(request);
      begin(false);
      limitWait();
    }
  }

  /**
   * Limits the wait for an opening, which waits for the nexus's earlier I/O. On a hung disk, that
   * I/O never ends.
   */
  private void limitWait() {
    if (!isWaitTimed && !waiting.isEmpty() && !loop.isShuttingDown()) {
      isWaitTimed = true;
      loop.schedule(
          FaultHandler.guarded(
              () -> {
                isWaitTimed = false;
                endWaiting(IoStatus.UNAVAILABLE);
              }),
          WAIT_TIMEOUT.toMillis(),
          TimeUnit.MILLISECONDS);
    }
  }

  private void endWaiting(IoStatus status) {
    List<BlockRequest> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(request -> request.end(status));
  }

  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    if (isOpen() && connection != null) {
      connection.closeHandle(handle);
    }
    end(IoStatus.UNAVAILABLE);
  }

  private boolean isOpen() {
    return connection != null && connection.isOpen() && !isOpening;
  }

  private void begin(boolean isLogin) {
    if (isOpening) {
      return;
    }
    PeerConnection next = links.find(loop, server);
    if (next == null) {
      end(IoStatus.UNAVAILABLE);
      return;
    }
    isOpening = true;
    next.whenOpen(
        stands -> {
          if (!stands) {
            isOpening = false;
            end(IoStatus.UNAVAILABLE);
          } else if (isLogin) {
            open(next);
          } else {
            lookUp(next);
          }
        });
  }

  private void lookUp(PeerConnection next) {
    epochs
        .isCurrent(volume, login.nexus(), login.epoch())
        .orTimeout(LOOKUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .whenCompleteAsync(
            (current, failure) -> {
              if (failure != null) {
                isOpening = false;
                end(IoStatus.UNAVAILABLE);
              } else if (current) {
                open(next);
              } else {
                isOpening = false;
                isFenced = true;
                end(IoStatus.FENCED);
              }
            },
            loop)
        .exceptionally(FaultHandler::endOfChain);
  }

  private void open(PeerConnection next) {
    if (!next.isOpen() || isClosed) {
      isOpening = false;
      end(IoStatus.UNAVAILABLE);
      return;
    }
    next.open(
        volume.id(),
        login,
        openingsSent++,
        (status, opened) -> {
          isOpening = false;
          if (status == IoStatus.OK && isClosed) {
            next.closeHandle(opened);
          } else if (status == IoStatus.OK) {
            connection = next;
            handle = opened;
            opened();
          } else if (status == IoStatus.FENCED) {
            isFenced = true;
            end(IoStatus.FENCED);
          } else {
            end(IoStatus.UNAVAILABLE);
          }
        });
  }

  private void opened() {
    List<CompletableFuture<Void>> told = List.copyOf(openings);
    openings.clear();
    told.forEach(opening -> opening.complete(null));
    List<BlockRequest> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(this::submit);
  }

  private void end(IoStatus status) {
    List<CompletableFuture<Void>> told = List.copyOf(openings);
    openings.clear();
    endWaiting(status);
    PeerException.Reason reason =
        status == IoStatus.FENCED ? PeerException.Reason.REFUSED : PeerException.Reason.UNREACHABLE;
    told.forEach(
        opening ->
            opening.completeExceptionally(
                new PeerException(reason, "nexus not open at " + server + ": " + status)));
  }
}
