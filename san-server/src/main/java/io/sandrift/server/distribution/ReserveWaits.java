package io.sandrift.server.distribution;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Limits how long a drain waits for hosts to release a SCSI RESERVE. That reservation ends with its
 * session, so a host that is moved after the timeout gets a unit attention. Confined to the {@code
 * distribution} thread.
 */
final class ReserveWaits {

  /** VMFS reserves for milliseconds, but some hosts keep a reservation for good. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** A session that isn't asked about for this long belongs to a drain that has ended. */
  private static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(20);

  private final InstantSource clock;
  private final ExpiringMap<Instant> waitingSince;

  ReserveWaits(InstantSource clock) {
    this.clock = clock;
    this.waitingSince = new ExpiringMap<>(clock);
  }

  /** Whether the move of a session must still wait. Call this about once a second. */
  boolean mustWait(String session, boolean holdsReserve) {
    if (!holdsReserve) {
      waitingSince.remove(session);
      return false;
    }
    Instant now = clock.instant();
    Instant known = waitingSince.get(session);
    Instant since = known == null ? now : known;
    waitingSince.put(session, since, now.plus(FORGOTTEN_AFTER));
    return now.isBefore(since.plus(TIMEOUT));
  }
}
