package io.sandrift.server.replication.protocol;

/**
 * Whether the primary must wait for the secondary of a {@link SecondaryLink} before it acknowledges
 * a write.
 *
 * <pre>
 *   UNCOUNTED ──addition sent──▶ COUNTED ──timeout or refusal──▶ LOST
 *       │                           │                             │
 *       │ any failure               │ removed from the set        │ removed from the set
 *       └───────────────────────────┴──────────▶ CLOSED ◀─────────┘
 * </pre>
 *
 * <p>A link to a member of the in-sync set begins as COUNTED. Every link closes when the primary's
 * term ends. Several requests may report the same event, so COUNTED, LOST and CLOSED may each be
 * entered again. No transition leads back: a secondary that returns gets a new link.
 */
enum LinkMembership {
  /** The secondary is outside the in-sync set, and resyncs. Its failure just closes the link. */
  UNCOUNTED,

  /** The secondary is, or may be, in the in-sync set. Nothing is acknowledged without it. */
  COUNTED,

  /** The secondary has failed, but is waited for until ZooKeeper has recorded its removal. */
  LOST,

  /** Nothing waits for the secondary any more. */
  CLOSED;

  boolean mayBecome(LinkMembership next) {
    return switch (next) {
      case UNCOUNTED -> false;
      case COUNTED -> this == UNCOUNTED || this == COUNTED;
      case LOST -> this == COUNTED || this == LOST;
      case CLOSED -> true;
    };
  }
}
