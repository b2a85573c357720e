package io.sandrift.acceptance.mirroring.careless;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;

/**
 * Data that a standby must keep reachable.
 *
 * @param stamps any one of these keeps the promise
 * @param until {@link Instant#MAX} if only the site's administrator may end it
 */
record Promise(
    Kind kind, String mirror, String volumeId, Set<Integer> stamps, Instant since, Instant until) {

  enum Kind {
    NEWEST_POINT("the newest recovery point"),
    KEPT_POINT("a kept recovery point"),
    OPENED("what the standby had when it was promoted or deleted"),
    DEPARTED("the last data of a volume that has left its mirror"),
    ONLY_COPY("the only copy of an emptied mirror"),
    REWOUND("the newest data of a source that went back in time");

    final String description;

    Kind(String description) {
      this.description = description;
    }

    /** Whether newer data in the same volume rightly replace these. */
    boolean isVolumesContent() {
      return this == OPENED || this == DEPARTED || this == ONLY_COPY;
    }
  }

  /** The promise after the administrator has chosen a keep time, which never extends it. */
  Promise keptAtMost(Duration keepTime) {
    return until.equals(Instant.MAX) || until.isBefore(since.plus(keepTime))
        ? this
        : new Promise(kind, mirror, volumeId, stamps, since, since.plus(keepTime));
  }
}
