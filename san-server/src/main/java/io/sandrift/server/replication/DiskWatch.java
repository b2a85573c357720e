package io.sandrift.server.replication;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.EndListener;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Stage;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/**
 * Notices a disk that hangs: reads, writes or syncs are under way, and none of them ends. A long
 * queue that moves is no hang.
 */
final class DiskWatch {

  /** Counts on any thread. */
  static final class Progress {
    private final LongAdder begun = new LongAdder();
    private final LongAdder ended = new LongAdder();
    private final long limit;
    private long seenEnded = -1;
    private long movedAt;

    private Progress(Duration limit) {
      this.limit = limit.toNanos();
    }

    void begin() {
      begun.increment();
    }

    void end() {
      ended.increment();
    }

    private boolean moves(long now) {
      long endedNow = ended.sum();
      if (endedNow != seenEnded || begun.sum() == endedNow) {
        seenEnded = endedNow;
        movedAt = now;
      }
      return now - movedAt <= limit;
    }
  }

  final Progress reads = new Progress(Duration.ofSeconds(1));

  /** The reads that wait on another thread. Cached ones may go on beside a disk that hangs. */
  private final Progress waitingReads = new Progress(Duration.ofSeconds(1));

  final Progress writes = new Progress(Duration.ofSeconds(1));

  /** A healthy disk with much to write back takes its time. */
  final Progress syncs = new Progress(Duration.ofSeconds(30));

  /** Submits a read, and watches it. */
  void read(Stage store, BlockRequest request) {
    Read read = new Read();
    reads.begin();
    request.onEnd(read);
    store.submit(request);
    read.submitted();
  }

  private final class Read implements EndListener {
    private final Thread submitter = Thread.currentThread();

    /** Only the submitter uses it, like the field below. */
    private boolean isSubmitting = true;

    private boolean hasEndedAtOnce;

    void submitted() {
      isSubmitting = false;
      if (!hasEndedAtOnce) {
        waitingReads.begin();
      }
    }

    @Override
    public void ended(BlockRequest request, IoStatus status) {
      reads.end();
      if (Thread.currentThread().equals(submitter) && isSubmitting) {
        hasEndedAtOnce = true;
      } else {
        waitingReads.end();
      }
      request.end(status);
    }
  }

  /** To be asked several times a second, by one thread. */
  boolean isWell(long now) {
    boolean readsMove = reads.moves(now);
    boolean waitingReadsMove = waitingReads.moves(now);
    boolean writesMove = writes.moves(now);
    return syncs.moves(now) && readsMove && waitingReadsMove && writesMove;
  }
}
