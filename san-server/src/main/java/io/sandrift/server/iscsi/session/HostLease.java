package io.sandrift.server.iscsi.session;

import io.sandrift.load.fault.FaultHandler;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the time until which a host is certain not to have abandoned its connection. Writes may
 * begin only before then, so that a delayed write can't overwrite what the host has since written
 * through another path. Hosts wait at least 15 s for a silent server before they fail over.
 *
 * <p>While data arrive from the host at least every {@link #TERM}, they are at most that old, and
 * extend the lease by another term. After a longer silence, arriving data may have waited for any
 * time, in the network or in this server's socket. They don't extend the lease, and the host is
 * pinged before the next write.
 *
 * <p>A ping breaks some simple initiators. They have one path, and log in again under the same
 * ISID, which fences their old session. So unless a host has several paths or sends pings itself,
 * it is enough that its connection stays open for a moment.
 *
 * <p>Confined to the connection's event loop, except where a method says otherwise.
 */
public final class HostLease {

  /** Longer than the 5 s between the pings of Linux and QEMU; two terms are shorter than 15 s. */
  public static final Duration TERM = Duration.ofSeconds(6);

  /**
   * Some initiators ignore pings. A host that has closed the connection answers one with a TCP
   * reset, so after this time the acknowledgement of its TCP is accepted instead.
   */
  static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

  /** If a host has closed the connection, that arrives right behind its last data. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(50);

  /** The connection to the host. */
  public interface Connection {

    /** Sends a NOP-In that asks for an answer, and returns its target transfer tag. */
    int ping();

    /** Whether neither side has closed or reset it. */
    boolean isEstablished();

    /** Whether the host's TCP has acknowledged data within that time, and none are overdue. */
    boolean wasAcknowledgedWithin(Duration time);
  }

  /**
   * @param tag of its ping; empty if none was sent
   */
  private record Renewal(OptionalInt tag, long beganNanos) {}

  private final Connection connection;
  private final ScheduledExecutorService loop;
  private final LongSupplier nanoClock;
  private final AtomicBoolean isRenewing = new AtomicBoolean();
  private volatile long expiryNanos;
  private volatile boolean hasEnded;
  private boolean takesPings;

  /** Such a host must answer itself: behind a relay or proxy, TCP says nothing of the host. */
  private boolean hasSentNopOut;

  private @Nullable Renewal renewal;

  public HostLease(
      Connection connection,
      boolean isMultipath,
      ScheduledExecutorService loop,
      LongSupplier nanoClock) {
    this.takesPings = isMultipath;
    this.connection = connection;
    this.loop = loop;
    this.nanoClock = nanoClock;
    this.expiryNanos = nanoClock.getAsLong() + TERM.toNanos();
  }

  /** From any thread. */
  public long expiryNanos() {
    return expiryNanos;
  }

  /** From any thread. */
  public boolean hasEnded() {
    return hasEnded;
  }

  /** Begins a renewal, unless one is in progress. From any thread. */
  public void renew() {
    if (isRenewing.compareAndSet(false, true)) {
      try {
        loop.execute(this::beginRenewal);
      } catch (RejectedExecutionException stopping) {
        end();
      }
    }
  }

  /** Something has arrived from the host. */
  public void heard() {
    long now = nanoClock.getAsLong();
    if (expiryNanos - now > 0) {
      expiryNanos = now + TERM.toNanos();
    }
  }

  /** A NOP-Out with this target transfer tag has arrived. */
  public void answered(int tag) {
    takesPings = true;
    hasSentNopOut = true;
    if (renewal != null && renewal.tag().equals(OptionalInt.of(tag))) {
      confirm(renewal);
    }
  }

  /** The connection is closed. */
  public void end() {
    hasEnded = true;
  }

  private void beginRenewal() {
    if (!hasEnded) {
      long now = nanoClock.getAsLong();
      renewal =
          new Renewal(takesPings ? OptionalInt.of(connection.ping()) : OptionalInt.empty(), now);
      checkAfter(takesPings ? ANSWER_TIMEOUT : CLOSE_TIMEOUT, renewal);
    }
  }

  private void checkAfter(Duration time, Renewal begun) {
    loop.schedule(FaultHandler.guarded(() -> check(begun)), time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void check(Renewal begun) {
    if (hasEnded || !begun.equals(renewal)) {
      return;
    }
    Duration waited = Duration.ofNanos(nanoClock.getAsLong() - begun.beganNanos());
    if (connection.isEstablished()
        && (begun.tag().isEmpty()
            || (!hasSentNopOut && connection.wasAcknowledgedWithin(waited)))) {
      confirm(begun);
    } else {
      checkAfter(ANSWER_TIMEOUT, begun);
    }
  }

  /** The answer may have waited too, so the term counts from the start of the renewal. */
  private void confirm(Renewal begun) {
    long expiry = begun.beganNanos() + TERM.toNanos();
    if (expiry - expiryNanos > 0) {
      expiryNanos = expiry;
    }
    renewal = null;
    isRenewing.set(false);
  }
}
