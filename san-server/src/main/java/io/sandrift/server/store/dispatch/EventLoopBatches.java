package io.sandrift.server.store.dispatch;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.LoopDiskCalls;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Collects the reads of one event loop iteration into a batch, and handles the batch in two steps.
 * First it lets {@code inCall} do the reads that it can on the loop's own thread, as one disk call
 * that {@link InlineIo} supervises. Then it passes the remaining reads to {@code then}.
 *
 * <p>Each loop has its own batch, since a shared one would wait for the slowest loop. Safe for all
 * threads.
 */
final class EventLoopBatches<R> {
  private final InlineIo inline;
  private final Consumer<List<R>> inCall;
  private final Consumer<List<R>> then;

  /** A thread adds nothing while it is in a call, so a batch needs no lock. */
  private final Map<LoopDiskCalls, List<R>> batches = new ConcurrentHashMap<>();

  /**
   * @param inCall may block, and removes the reads that it handles. It is skipped where {@link
   *     InlineIo} makes no call.
   * @param then gets the rest. On a thread that drives no loop, it gets each read at once.
   */
  EventLoopBatches(InlineIo inline, Consumer<List<R>> inCall, Consumer<List<R>> then) {
    this.inline = inline;
    this.inCall = inCall;
    this.then = then;
  }

  void add(VolumeId volume, R read) {
    LoopDiskCalls loop = LoopDiskCalls.ofThisThread();
    if (loop == null) {
      then.accept(List.of(read));
      return;
    }
    List<R> batch = batches.computeIfAbsent(loop, first -> new ArrayList<>());
    batch.add(read);
    if (batch.size() == 1) {
      inline.attemptOnLoop(
          volume,
          () -> {
            batches.remove(loop); // more reads may come before the call's end
            inCall.accept(batch);
            return IoStatus.OK;
          },
          status -> {
            if (status == null) { // the call was skipped
              batches.remove(loop);
            }
            then.accept(batch);
          });
    }
  }
}
