package io.sandrift.server.block;

import io.sandrift.load.task.DeadlineClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** A lease that the test extends. */
final class FakeLease implements WriteLease {

  final AtomicInteger renewals = new AtomicInteger();
  volatile boolean hasEnded;
  private volatile long expiryNanos = DeadlineClock.SYSTEM.getAsLong();

  void expireIn(Duration time) {
    expiryNanos = DeadlineClock.SYSTEM.getAsLong() + time.toNanos();
  }

  @Override
  public long expiryNanos() {
    return expiryNanos;
  }

  @Override
  public void renew() {
    renewals.incrementAndGet();
  }

  @Override
  public boolean hasEnded() {
    return hasEnded;
  }
}
