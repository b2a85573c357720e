package io.sandrift.server.hosting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoop;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.StripedDevice;
import io.sandrift.server.block.WriteLease;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.server.net.Trace;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.PendingCopy;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeTransitions;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;

/**
 * One run of a few seconds that copies data from a snapshot into an independent clone, and saves
 * how far it got. Used once; blocks.
 *
 * <p>A server that hangs and then resumes must never write into a clone that another server has
 * completed. So an attempt first saves its number in the clone's record, then logs in to the clone
 * under a nexus name (a session identity) that all attempts share, and writes only if the record
 * still has its number. The attempt that completes the clone therefore has the newest login among
 * the writers, and has fenced the others.
 */
final class CloneCopyAttempt {
  private static final String NEXUS = "independent-clone";
  private static final Duration RUN_TIME = Duration.ofSeconds(5);
  private static final int CHUNK_BYTES = 4 << 20;
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(20);

  private final Hosting hosting;
  private final VolumeTransitions transitions;
  private final EventLoop loop;
  private final Volume clone;
  private final long number = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);

  CloneCopyAttempt(Hosting hosting, VolumeTransitions transitions, EventLoop loop, Volume clone) {
    this.hosting = hosting;
    this.transitions = transitions;
    this.loop = loop;
    this.clone = clone;
  }

  /**
   * Copies for a few seconds, and returns the saved progress.
   *
   * @param ranges lists the snapshot's data ranges, starting at an offset
   * @throws CatalogException if a server or ZooKeeper fails, or another attempt has taken over
   */
  PendingCopy run(LongFunction<ChangedRanges> ranges, BooleanSupplier isStopping) {
    transitions.changeCopy(clone, copy -> copy.claimedBy(number));
    OpenLun.NexusDevice to =
        await(
            hosting
                .openVolume(clone.id())
                .thenCompose(lun -> lun.open(NEXUS, WriteLease.NONE, Trace.NONE, loop, () -> {})),
            OpenLun.NexusDevice::release);
    try {
      // A write, since a read may come from a member of the ensemble that lags behind.
      PendingCopy copy = update(number, each -> each.claimedBy(-number));
      long end = System.nanoTime() + RUN_TIME.toNanos();
      StripedDevice device = to.device().checkingFlushes();
      long reached =
          copyFrom(
              copy, device, ranges, () -> isStopping.getAsBoolean() || System.nanoTime() - end > 0);
      perform("flushed", device::flush);
      return update(-number, each -> each.at(reached));
    } finally {
      loop.execute(to.release());
    }
  }

  /**
   * Updates the clone's record. If ZooKeeper's answer is lost, the change runs again on its own
   * result, which must not be mistaken for a takeover by another attempt.
   */
  private PendingCopy update(long expected, UnaryOperator<PendingCopy> change) {
    Volume updated =
        transitions.changeCopy(
            clone,
            copy -> {
              if (copy.attempt() != expected && copy.attempt() != -number) {
                throw new CatalogRefusedException("another server has taken the copy over");
              }
              return change.apply(copy);
            });
    return Objects.requireNonNull(updated.status().copy());
  }

  private long copyFrom(
      PendingCopy copy,
      StripedDevice to,
      LongFunction<ChangedRanges> ranges,
      BooleanSupplier isOver) {
    OpenLineage source = await(hosting.openLineage(copy.lineage()), lineage -> () -> {});
    source.catchUp();
    OpenLineage.LoginPath way =
        await(
            source.openFirst(NEXUS + "/" + number, copy.point(), WriteLease.NONE, loop),
            OpenLineage.LoginPath::release);
    ByteBuf chunk = PooledByteBufAllocator.DEFAULT.directBuffer(CHUNK_BYTES, CHUNK_BYTES);
    try {
      StripedDevice from =
          StripedDevice.unrouted(source.layout(), copy.sizeBytes()).readOnly().by(way.route());
      for (long offset = copy.copiedBytes(); offset >= 0; ) {
        ChangedRanges page = ranges.apply(offset);
        for (ChangedRanges.Range range : page.ranges()) {
          long end = range.offset() + range.length();
          for (long at = range.offset(); at < end && !range.isZero(); at += CHUNK_BYTES) {
            int size = (int) Math.min(CHUNK_BYTES, end - at);
            transfer(from, to, at, chunk, size);
            if (isOver.getAsBoolean()) {
              return at + size;
            }
          }
        }
        offset = page.next();
      }
      return copy.sizeBytes();
    } finally {
      chunk.release();
      loop.execute(way.release());
    }
  }

  private void transfer(
      StripedDevice from, StripedDevice to, long offset, ByteBuf chunk, int size) {
    perform("read", done -> from.read(offset, chunk, 0, size, done));
    perform("written", done -> to.write(offset, chunk, 0, size, done));
  }

  /**
   * Runs one I/O request and waits for it. It needs no timeout: the route completes every request,
   * and the buffer is in use until then.
   */
  private void perform(String verb, Consumer<IoCompletion> request) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    request.accept(ended::complete);
    IoStatus status = ended.join();
    if (status != IoStatus.OK) {
      throw new UnavailableException(
          switch (status) {
            case NO_SPACE -> "a server is full; delete something, or add space";
            case MEDIUM_ERROR ->
                "data can't be " + verb + ", since a disk is damaged; see 'sandrift store scrub'";
            default -> "data can't be " + verb + " now; see 'sandrift cluster status'";
          });
    }
  }

  /**
   * @param release releases a result that arrives after the timeout
   */
  private <T> T await(CompletableFuture<T> opening, Function<T, Runnable> release) {
    try {
      return opening.copy().orTimeout(OPEN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      opening
          .thenAccept(late -> loop.execute(release.apply(late)))
          .exceptionally(FaultHandler::endOfChain);
      throw new UnavailableException("the volumes can't be opened now (" + e.getCause() + ")", e);
    }
  }
}
