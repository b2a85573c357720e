package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.view.ServerLoad;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the load that was recently assigned to each server and is not yet in its samples. Without
 * it, all clients that log in between two samples would go to the same server. It holds one entry
 * per second and server, for at most {@link #MAX_AGE}.
 */
final class PendingLoad {

  /** The longest time that a session is assumed to be on its way, or not yet active. */
  static final Duration MAX_AGE = Duration.ofSeconds(30);

  /** From the decision until the session is logged in and does its I/O. */
  private static final Duration ARRIVAL = Duration.ofSeconds(1);

  private static final class Entry {
    private final long second;
    private int sessions;
    private double amount;

    Entry(long second) {
      this.second = second;
    }
  }

  private final Map<ServerId, Deque<Entry>> given = new HashMap<>();

  void add(ServerId server, double amount, Instant now) {
    Deque<Entry> entries = given.computeIfAbsent(server, key -> new ArrayDeque<>());
    Entry last = entries.peekLast();
    if (last == null || last.second != now.getEpochSecond()) {
      last = new Entry(now.getEpochSecond());
      entries.addLast(last);
    }
    last.sessions++;
    last.amount += amount;
  }

  /** The server's pressure once all pending sessions have arrived. */
  double predicted(ServerLoad load, Instant now) {
    // The view's reservations cover the same sessions, so take the larger value and not
    // the sum.
    return load.pressure().value() + Math.max(load.reserved(), pending(load, now));
  }

  /** The total load that was assigned to the server and isn't in its last sample. */
  double pending(ServerLoad load, Instant now) {
    double sum = 0;
    for (Entry entry : current(load, now)) {
      sum += entry.amount;
    }
    return sum;
  }

  /** The server's number of sessions once all pending sessions have arrived. */
  int sessions(ServerLoad load, Instant now) {
    int own = 0;
    for (Entry entry : current(load, now)) {
      own += entry.sessions;
    }
    return load.sessions() + own;
  }

  private Deque<Entry> current(ServerLoad load, Instant now) {
    Deque<Entry> entries = given.get(load.server());
    if (entries == null) {
      return new ArrayDeque<>(0);
    }
    long shown = SampleWindow.of(load).from().minus(ARRIVAL).getEpochSecond();
    long oldest = Math.max(shown, now.minus(MAX_AGE).getEpochSecond());
    while (!entries.isEmpty() && entries.getFirst().second < oldest) {
      entries.removeFirst();
    }
    if (entries.isEmpty()) {
      given.remove(load.server());
    }
    return entries;
  }
}
