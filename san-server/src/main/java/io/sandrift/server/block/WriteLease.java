package io.sandrift.server.block;

import io.sandrift.load.task.DeadlineClock;

/**
 * The time until which a host is known not to have timed out its writes. Each write carries that
 * time as its deadline, which {@link DeadlineGate} enforces. Thread-safe.
 */
public interface WriteLease {

  /** For requests that no host waits for. They have no deadline. */
  WriteLease NONE =
      new WriteLease() {
        @Override
        public long expiryNanos() {
          return BlockRequest.NO_DEADLINE;
        }

        @Override
        public void renew() {}

        @Override
        public boolean hasEnded() {
          return false;
        }
      };

  /** By {@link DeadlineClock}. */
  long expiryNanos();

  /** Asks the host whether it is still there. If it is, the expiry advances soon. */
  void renew();

  /** Whether the host's connection is closed, so that the lease is never renewed. */
  boolean hasEnded();
}
