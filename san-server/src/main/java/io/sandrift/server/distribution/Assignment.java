package io.sandrift.server.distribution;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the log of load balancing decisions, which says which server was chosen, and why. A
 * server is chosen to serve an iSCSI session, to be the intake (the server that takes a service's
 * new clients), or to be the master (the server that balances sessions).
 *
 * @param atMillis the time, in milliseconds since 1970, by the clock of {@code by}
 * @param kind the kind of decision
 * @param session the session's id; empty for an intake or a master
 * @param client the initiator; likewise
 * @param volume the session's volume; likewise
 * @param service the volume's or the intake's type of service; empty for a master
 * @param from the previous server, or the server that the client reached; empty if there is none
 * @param to the new server; empty if there is none
 * @param policy the origin: a policy, or the requester of the move
 * @param by the server that decided
 * @param reason a readable sentence
 * @param numbers the inputs of the decision
 * @param trace the trace id in the servers' log lines about the decision; empty if there is none
 */
public record Assignment(
    long atMillis,
    Kind kind,
    String session,
    String client,
    String volume,
    String service,
    String from,
    String to,
    String policy,
    String by,
    String reason,
    Map<String, Double> numbers,
    @Nullable String trace) {

  /** The kind of decision. */
  public enum Kind {
    /** A server was selected for a login. */
    ALLOCATION,
    /** An established session was moved. */
    MOVE,
    /** A session's move failed; the reason says why. */
    MOVE_FAILED,
    /** Another server is the intake of a service. */
    INTAKE,
    /** Another server is the master. */
    MASTER
  }

  public Assignment {
    numbers = Collections.unmodifiableMap(new TreeMap<>(numbers));
  }
}
