package io.sandrift.server.distribution;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.server.net.Trace;
import io.sandrift.server.net.peer.Topic;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The RPC topics and JSON records that servers exchange to place and move sessions. Fields that a
 * newer version added are ignored; fields that an older version lacks are null or 0.
 */
final class DistributionMessages {

  /** Asks a server to expect a client (a {@link Reservation}); answered with {@link Done}. */
  static final Topic<Reservation, Done> RESERVE =
      Topic.json("distribution.reserve", Reservation.class, Done.class);

  /** Tells all servers that a session is about to move ({@link Moving}). */
  static final Topic<Moving, Done> MOVING =
      Topic.json("distribution.moving", Moving.class, Done.class);

  /** Tells the contacted server, or all after a move, where a session is now ({@link Arrived}). */
  static final Topic<Arrived, Done> ARRIVED =
      Topic.json("distribution.arrived", Arrived.class, Done.class);

  /**
   * Asks whether a session has left its server, or does so now ({@link SessionSelector}; {@link
   * Done}).
   */
  static final Topic<SessionSelector, Done> LEFT =
      Topic.json("distribution.left", SessionSelector.class, Done.class);

  /**
   * Asks a move's destination to give the session's id to one login ({@link SessionRef}, with that
   * id and the login's ISID); {@link Done} says whether it has.
   */
  static final Topic<SessionRef, Done> CLAIM =
      Topic.json("distribution.claim", SessionRef.class, Done.class);

  /** Asks the server that serves a session to move it ({@link Order}); {@link Moved} at the end. */
  static final Topic<Order, Moved> MOVE = Topic.json("distribution.move", Order.class, Moved.class);

  /** Asks the server that serves a session to have it log in again ({@link SessionSelector}). */
  static final Topic<SessionSelector, Done> LOG_IN_AGAIN =
      Topic.json("distribution.log-in-again", SessionSelector.class, Done.class);

  /** Asks the server that serves a session to end it ({@link End}); {@link Done} when it has. */
  static final Topic<End, Done> END = Topic.json("distribution.end", End.class, Done.class);

  /** Asks for a server's sessions ({@link SessionSelector}, all when empty). */
  static final Topic<SessionSelector, Sessions> SESSIONS =
      Topic.json("distribution.sessions", SessionSelector.class, Sessions.class);

  /** Asks for what a server has decided ({@link SessionSelector}, all when empty). */
  static final Topic<SessionSelector, Assignments> ASSIGNMENTS =
      Topic.json("distribution.assignments", SessionSelector.class, Assignments.class);

  /** Tells a server which client is behind a relayed connection ({@link RelayedConnection}). */
  static final Topic<RelayedConnection, Done> CARRIES =
      Topic.json("distribution.carries", RelayedConnection.class, Done.class);

  /** Asks the master to select a server ({@link Select}); answered with {@link Selected}. */
  static final Topic<Select, Selected> SELECT =
      Topic.json("distribution.select", Select.class, Selected.class);

  /**
   * Announces an intake ({@link IntakeAnnouncement}). {@link Done} says whether the receiver is
   * that intake and has confirmed its role.
   */
  static final Topic<IntakeAnnouncement, Done> INTAKE =
      Topic.json("distribution.intake", IntakeAnnouncement.class, Done.class);

  /**
   * The new intake's confirmation of its role, sent to all servers ({@link IntakeAnnouncement}).
   */
  static final Topic<IntakeAnnouncement, Done> INTAKE_CONFIRMED =
      Topic.json("distribution.intake-confirmed", IntakeAnnouncement.class, Done.class);

  private DistributionMessages() {}

  record Done(boolean ok, String detail) {
    static final Done OK = new Done(true, "");
  }

  /**
   * The outcome of a session move.
   *
   * @param detail why the session isn't where it should be, for people; empty if it is
   * @param reason the same as a code; null on success, or if a server of another version sent no
   *     code that this version knows
   */
  record Moved(
      boolean ok,
      String detail,
      @JsonFormat(with = JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
          TransferException.@Nullable Reason reason) {

    static final Moved OK = new Moved(true, "", null);

    static Moved not(TransferException.Reason reason, String detail) {
      return new Moved(false, detail, reason);
    }

    TransferException failure() {
      return new TransferException(
          Objects.requireNonNullElse(reason, TransferException.Reason.FAILED), detail);
    }
  }

  record SessionSelector(String session, int most) {}

  /**
   * @param reason for the log
   */
  record End(String session, String reason) {}

  /**
   * @param session the session's id, which stays the same across logins and moves
   * @param isid of its last login
   * @param trace of the login or the move that this is part of
   * @param address the host's IP address; null if it is that of loopback, or unknown
   * @param loopback the address if it is that of loopback, which tells only the host's zone
   */
  record SessionRef(
      String session,
      String initiator,
      String isid,
      String target,
      @Nullable String trace,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String address,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String loopback) {

    SessionRef(
        String session, String initiator, String isid, String target, @Nullable String trace) {
      this(session, initiator, isid, target, trace, null, null);
    }

    SessionRef at(InetAddress host) {
      return new SessionRef(
          session,
          initiator,
          isid,
          target,
          trace,
          host.isLoopbackAddress() ? null : host.getHostAddress(),
          host.isLoopbackAddress() ? host.getHostAddress() : null);
    }

    Trace tracing() {
      return Trace.of(trace);
    }
  }

  /**
   * @param validMillis how long the reservation lasts
   * @param pressure what the session is expected to add
   * @param masterEpoch of the master that decided; 0 when no master did
   */
  record Reservation(
      SessionRef who, long validMillis, double pressure, long masterEpoch, Assignment decision) {}

  record Moving(SessionRef who, String from, String to, long validMillis) {}

  /**
   * @param host where the connection comes from, as an address
   * @param client where the client is, as an address
   */
  record RelayedConnection(String host, int port, String client) {}

  record Arrived(SessionRef who, String server) {}

  record Order(
      String session,
      String to,
      String policy,
      String reason,
      Map<String, Double> numbers,
      @Nullable String trace) {

    Trace tracing() {
      return Trace.of(trace);
    }
  }

  /**
   * @param sample the asking server's own load, as the gossip has it; empty when there is none yet
   */
  record Select(
      SessionRef who,
      String volume,
      String service,
      String reached,
      Set<String> refused,
      String sample) {}

  /**
   * @param server empty when none may take the client
   */
  record Selected(String server, long epoch, boolean isReserved, @Nullable Assignment decision) {}

  record IntakeAnnouncement(
      String service,
      @Nullable String intake,
      @Nullable String previous,
      long epoch,
      long sinceMillis) {}

  record Sessions(List<SessionInfo> sessions) {}

  record Assignments(List<Assignment> assignments) {
    Assignments {
      assignments = List.copyOf(assignments);
    }
  }
}
