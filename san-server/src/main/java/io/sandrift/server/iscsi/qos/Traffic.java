package io.sandrift.server.iscsi.qos;

import io.sandrift.server.iscsi.session.SessionCounters;

/**
 * The I/O statistics of some sessions, as totals or as {@linkplain #per rates per second}.
 *
 * @param commands that were answered
 * @param bytes read and written
 * @param writtenBytes the part of those that was written; 0 from release 0.8
 * @param busySeconds the time that those took, without waiting for a limit
 * @param heldSeconds the time that commands waited for a limit
 * @param hostDepths the sum, over the commands, of how many their host had in flight
 */
public record Traffic(
    double commands,
    double bytes,
    double writtenBytes,
    double busySeconds,
    double heldSeconds,
    double hostDepths) {

  public static final Traffic NONE = new Traffic(0, 0, 0, 0, 0, 0);

  public static Traffic of(SessionCounters counters) {
    return new Traffic(
        (double) counters.ended(),
        (double) (counters.bytesRead() + counters.bytesWritten()),
        (double) counters.bytesWritten(),
        counters.busyNanos() / 1e9,
        counters.heldNanos() / 1e9,
        (double) counters.hostDepths());
  }

  public Traffic plus(Traffic other) {
    return new Traffic(
        commands + other.commands,
        bytes + other.bytes,
        writtenBytes + other.writtenBytes,
        busySeconds + other.busySeconds,
        heldSeconds + other.heldSeconds,
        hostDepths + other.hostDepths);
  }

  public Traffic minus(Traffic other) {
    return new Traffic(
        commands - other.commands,
        bytes - other.bytes,
        writtenBytes - other.writtenBytes,
        busySeconds - other.busySeconds,
        heldSeconds - other.heldSeconds,
        hostDepths - other.hostDepths);
  }

  /** The rates, if this took so many seconds. */
  public Traffic per(double seconds) {
    return new Traffic(
        commands / seconds,
        bytes / seconds,
        writtenBytes / seconds,
        busySeconds / seconds,
        heldSeconds / seconds,
        hostDepths / seconds);
  }

  /** How many commands a host keeps in flight, on average. */
  public double queueDepth() {
    return commands == 0 ? 0 : hostDepths / commands;
  }
}
