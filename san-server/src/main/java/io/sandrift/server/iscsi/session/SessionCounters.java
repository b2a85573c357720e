package io.sandrift.server.iscsi.session;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * A session's I/O statistics: commands, bytes, latency and queue depth. Written by its event loop,
 * read by any thread.
 */
public final class SessionCounters {

  private final CommandMeter meter;
  private final LongAdder commands = new LongAdder();
  private final LongAdder ended = new LongAdder();
  private final LongAdder busyNanos = new LongAdder();
  private final LongAdder bytesRead = new LongAdder();
  private final LongAdder bytesWritten = new LongAdder();
  private final AtomicLong heldNanos = new AtomicLong();
  private final AtomicLong hostDepths = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong awaitedBytes = new AtomicLong();
  private final AtomicInteger inFlight = new AtomicInteger();

  /**
   * @param meter of all sessions, told of everything that is counted here
   */
  SessionCounters(CommandMeter meter) {
    this.meter = meter;
  }

  /** Commands that came. */
  public long commands() {
    return commands.sum();
  }

  /** Commands that were answered. */
  public long ended() {
    return ended.sum();
  }

  /**
   * The total time that the answered commands were in flight, in nanoseconds. By Little's law, its
   * growth over an interval, divided by that interval, is the mean number of commands in flight.
   */
  public long busyNanos() {
    return busyNanos.sum();
  }

  /** Commands that are in flight now. */
  public int inFlight() {
    return inFlight.get();
  }

  /** Bytes sent to the initiator as SCSI data. */
  public long bytesRead() {
    return bytesRead.sum();
  }

  /** Bytes received from the initiator as SCSI data. */
  public long bytesWritten() {
    return bytesWritten.sum();
  }

  /** The time that commands have waited for their volume's limit, all together. */
  public long heldNanos() {
    return heldNanos.get();
  }

  /** The sum, over all commands, of how many the host had in flight when it sent each. */
  public long hostDepths() {
    return hostDepths.get();
  }

  /** Commands that the storage has failed; those that the host got wrong don't count. */
  public long failures() {
    return failures.get();
  }

  /** Bytes that R2Ts have asked for, and that the host hasn't sent yet. */
  public long awaitedBytes() {
    return awaitedBytes.get();
  }

  void countFailure() {
    failures.lazySet(failures.getPlain() + 1);
  }

  void addAwaited(long bytes) {
    awaitedBytes.lazySet(awaitedBytes.getPlain() + bytes);
  }

  void countCommand(int hostDepth) {
    commands.increment();
    hostDepths.lazySet(hostDepths.getPlain() + hostDepth);
  }

  void countHeld(long nanos) {
    heldNanos.lazySet(heldNanos.getPlain() + nanos);
  }

  void countEnded(CommandKind kind, long nanos) {
    ended.increment();
    busyNanos.add(nanos);
    meter.ended(kind, nanos);
  }

  void countRead(long bytes) {
    bytesRead.add(bytes);
    meter.read(bytes);
  }

  void countWritten(long bytes) {
    bytesWritten.add(bytes);
    meter.written(bytes);
  }

  void setInFlight(int tasks) {
    inFlight.lazySet(tasks);
  }
}
