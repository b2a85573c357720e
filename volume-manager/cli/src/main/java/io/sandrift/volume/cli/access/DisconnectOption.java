package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.access.AccessView;
import io.sandrift.volume.api.access.Revocation;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.MissingServersWarning;
import io.sandrift.volume.cli.VolumeMixin;
import picocli.CommandLine.Option;

/**
 * The options {@code --disconnect} and {@code --keep-sessions}, which decide about the sessions
 * whose logins a changed access list refuses. Without either, the server refuses such a change.
 */
final class DisconnectOption {

  static final String IN_USE_LINE =
      "4:it would revoke current sessions; give --disconnect or --keep-sessions";

  @Option(
      names = "--disconnect",
      description =
          "End the sessions whose logins are no longer allowed. Their hosts lose what they haven't written yet.")
  private boolean disconnects;

  @Option(
      names = "--keep-sessions",
      description =
          "Let those sessions read and write until their hosts log out. They can't be moved meanwhile.")
  private boolean keeps;

  /** The options for a request's body. */
  Revocation choice() {
    return new Revocation(disconnects, keeps);
  }

  /** The same for a request without a body. */
  String parameters() {
    return (disconnects ? "&disconnect=true" : "") + (keeps ? "&keepSessions=true" : "");
  }

  /** Prints the changed list, and how to end the remaining sessions that it no longer allows. */
  static void print(VolumeMixin shared, Answer<AccessView> answer) {
    shared.print(answer, AccessCommand::table);
    AccessView access = answer.value();
    if (access.sessions() != null && !access.sessions().isEmpty()) {
      shared.note(remaining(access.sessions().size(), access.disconnected() != null));
    }
    MissingServersWarning.print(access.missing(), shared.err());
  }

  /** Describes the remaining sessions that the list no longer allows. */
  static String remaining(int count, boolean triedToDisconnect) {
    return (count == 1 ? "1 session remains" : count + " sessions remain")
        + " whose login is no longer allowed; "
        + (triedToDisconnect
            ? "to end such a session failed, as its server doesn't answer."
            : "the same command with --disconnect ends such sessions.");
  }
}
