package io.sandrift.load.view;

import io.sandrift.load.membership.ServerId;
import java.util.Set;

/**
 * Tells the load monitor which servers may take sessions: whether each is draining, and which
 * services it serves. Implemented by client distribution; called on any thread, and must not block.
 */
public interface ServerAvailability {

  /** Every server takes sessions of every type of service. */
  ServerAvailability EVERYTHING =
      new ServerAvailability() {
        @Override
        public boolean isDraining(ServerId server) {
          return false;
        }

        @Override
        public Set<String> services(ServerId server) {
          return Set.of();
        }
      };

  /** Whether the server takes no new sessions. */
  boolean isDraining(ServerId server);

  /** Whether the server is drained in order to leave the cluster. */
  default boolean isRemoved(ServerId server) {
    return false;
  }

  /** The types of service that the server serves; empty means all. */
  Set<String> services(ServerId server);

  /** Whether a server is being drained, or has been set aside as slow. */
  default boolean takesNoSessions(ServerId server) {
    return isDraining(server);
  }
}
