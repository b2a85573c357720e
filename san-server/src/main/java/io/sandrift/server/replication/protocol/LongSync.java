package io.sandrift.server.replication.protocol;

/**
 * The state of the sync that makes a resync's copies durable, at the end of {@link
 * ResyncStep#COPYING}. Only a secondary outside the in-sync set needs it.
 *
 * <pre>
 *   NOT_STARTED ──all copied──▶ RUNNING ──the secondary has synced──▶ DONE
 * </pre>
 *
 * <p>It isn't repeated: if it fails at the secondary, the link ends.
 */
enum LongSync {
  NOT_STARTED,
  RUNNING,
  DONE;

  boolean mayBecome(LongSync next) {
    return switch (this) {
      case NOT_STARTED -> next == RUNNING;
      case RUNNING -> next == DONE;
      case DONE -> false;
    };
  }
}
