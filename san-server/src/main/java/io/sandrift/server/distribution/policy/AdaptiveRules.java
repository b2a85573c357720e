package io.sandrift.server.distribution.policy;

import java.time.Duration;
import java.util.List;

/**
 * The configurable parameters of {@link AdaptivePolicy}, the default policy for balancing sessions
 * across servers. A server's pressure is its normalised load: 0 is idle, and 1 is saturated. The
 * thresholds for a hot (overloaded) or cold (underloaded) server are relative to the mean pressure
 * of the service's servers.
 *
 * @param choices how many servers are drawn at random and compared, for a new client and for a move
 * @param enter a server is hot above this many times the mean
 * @param leave a server stays hot until it is below this many times the mean
 * @param idle a server is cold when it is this share below the mean, until it is half as far below
 * @param windows how many windows in a row a server must be hot or cold before the policy acts
 * @param noise how many standard deviations of its samples a server must be beyond {@code leave}
 * @param smoothing time constant over which pressures are averaged
 * @param low no move begins while all servers are below this pressure
 * @param high no move begins while all servers are above this pressure
 * @param highEnter overrides {@code high} if a server is above this many times the mean
 * @param residence how long a moved session stays; {@link MoveHistory} has the exceptions
 * @param settle how long a session must have been on its server before its load is trusted
 * @param movesPerSecond the budget of the whole cluster
 * @param moveShare the budget as a share of all sessions per second; the larger budget applies
 * @param horizon how long a move is assumed to be useful
 * @param cost the cost of a move, in seconds of one server's full pressure
 * @param forwarding the extra cost of a command whose blocks are on another server
 * @param locality the value of serving a session where its blocks are
 * @param sibling the penalty for a server that serves another session of the same client
 * @param crowd the value of spreading the number of sessions evenly, apart from pressure
 * @param hold the initial time for which a server is left alone after moves from it didn't help
 */
record AdaptiveRules(
    int choices,
    double enter,
    double leave,
    double idle,
    int windows,
    double noise,
    Duration smoothing,
    double low,
    double high,
    double highEnter,
    Duration residence,
    Duration settle,
    double movesPerSecond,
    double moveShare,
    Duration horizon,
    double cost,
    double forwarding,
    double locality,
    double sibling,
    double crowd,
    Duration hold) {

  private static final PolicyParameter CHOICES =
      PolicyParameter.number("choices", 2, 1, 64, "", "Servers drawn at random and compared.");
  private static final PolicyParameter ENTER =
      PolicyParameter.number(
          "enter", 1.15, 1.01, 10, "", "A server is hot above this multiple of the mean pressure.");
  private static final PolicyParameter LEAVE =
      PolicyParameter.number(
          "leave", 1.06, 1, 10, "", "A hot server stays hot above this multiple of the mean.");
  private static final PolicyParameter IDLE =
      PolicyParameter.number(
          "idle", 0.3, 0.05, 1, "", "A server is cold when it is this fraction below the mean.");
  private static final PolicyParameter WINDOWS =
      PolicyParameter.number(
          "windows", 3, 1, 100, "", "Windows in a row before a server counts as hot or cold.");
  private static final PolicyParameter NOISE =
      PolicyParameter.number(
          "noise",
          1,
          0,
          10,
          "",
          "Standard deviations of its samples that a server must be beyond 'leave'.");
  private static final PolicyParameter SMOOTHING =
      PolicyParameter.number(
          "smoothing", 10, 0.5, 600, "s", "Time constant over which pressures are averaged.");
  private static final PolicyParameter LOW =
      PolicyParameter.number(
          "low", 0.15, 0, 1, "", "No move begins while all pressures are below this.");
  private static final PolicyParameter HIGH =
      PolicyParameter.number(
          "high", 1.5, 0.1, 100, "", "With all pressures above this, 'high-enter' applies.");
  private static final PolicyParameter HIGH_ENTER =
      PolicyParameter.number(
          "high-enter", 1.5, 1, 100, "", "Above 'high', moves begin at this multiple of the mean.");
  private static final PolicyParameter RESIDENCE =
      PolicyParameter.number(
          "residence",
          120,
          0,
          86_400,
          "s",
          "How long a moved session stays, unless a server is impaired or new.");
  private static final PolicyParameter SETTLE =
      PolicyParameter.number(
          "settle",
          4,
          0,
          600,
          "s",
          "How long a session must be on a server before its load is trusted.");
  private static final PolicyParameter MOVES_PER_SECOND =
      PolicyParameter.number(
          "moves-per-second", 3, 0.01, 1000, "/s", "Moves that may begin in the whole cluster.");
  private static final PolicyParameter MOVE_SHARE =
      PolicyParameter.number(
          "move-share",
          0.005,
          0,
          0.1,
          "/s",
          "Share of all sessions that may move, if that is more.");
  private static final PolicyParameter HORIZON =
      PolicyParameter.number(
          "horizon", 60, 1, 86_400, "s", "How long a move is assumed to be useful.");
  private static final PolicyParameter COST =
      PolicyParameter.number(
          "cost", 0.2, 0, 1000, "s", "What a move costs: seconds of a server's full pressure.");
  private static final PolicyParameter FORWARDING =
      PolicyParameter.number(
          "forwarding",
          0.3,
          0,
          10,
          "",
          "Extra cost of a command whose blocks are on another server.");
  private static final PolicyParameter LOCALITY =
      PolicyParameter.number(
          "locality", 0.5, 0, 10, "", "Bonus for serving a session where its blocks are.");
  private static final PolicyParameter SIBLING =
      PolicyParameter.number(
          "sibling",
          0.5,
          0,
          10,
          "",
          "Penalty for a server that already has a session of this client.");
  private static final PolicyParameter CROWD =
      PolicyParameter.number(
          "crowd", 0.1, 0, 10, "", "Weight of spreading new sessions evenly by number.");
  private static final PolicyParameter HOLD =
      PolicyParameter.number(
          "hold",
          30,
          1,
          3600,
          "s",
          "How long a server is left alone when moves didn't help; doubles up to 16 times.");

  static final List<PolicyParameter> PARAMETERS =
      List.of(
          CHOICES,
          ENTER,
          LEAVE,
          IDLE,
          WINDOWS,
          NOISE,
          SMOOTHING,
          LOW,
          HIGH,
          HIGH_ENTER,
          RESIDENCE,
          SETTLE,
          MOVES_PER_SECOND,
          MOVE_SHARE,
          HORIZON,
          COST,
          FORWARDING,
          LOCALITY,
          SIBLING,
          CROWD,
          HOLD);

  AdaptiveRules {
    if (leave >= enter) {
      throw new IllegalArgumentException(
          "leave is " + leave + ", expected less than enter, " + enter);
    }
    if (low >= high) {
      throw new IllegalArgumentException("low is " + low + ", expected less than high, " + high);
    }
  }

  static AdaptiveRules of(PolicyValues values) {
    return new AdaptiveRules(
        values.integer(CHOICES),
        values.number(ENTER),
        values.number(LEAVE),
        values.number(IDLE),
        values.integer(WINDOWS),
        values.number(NOISE),
        values.seconds(SMOOTHING),
        values.number(LOW),
        values.number(HIGH),
        values.number(HIGH_ENTER),
        values.seconds(RESIDENCE),
        values.seconds(SETTLE),
        values.number(MOVES_PER_SECOND),
        values.number(MOVE_SHARE),
        values.seconds(HORIZON),
        values.number(COST),
        values.number(FORWARDING),
        values.number(LOCALITY),
        values.number(SIBLING),
        values.number(CROWD),
        values.seconds(HOLD));
  }

  /**
   * A session's cost on a server that has {@code share} of its blocks, relative to a server that
   * has all of them.
   */
  double withForwarding(double share) {
    return 1 + forwarding * (1 - share);
  }

  /** The minimum reduction in pressure that is worth a move. */
  double minBenefit() {
    return cost / (horizon.toMillis() / 1000.0);
  }
}
