package io.sandrift.volume.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.cli.MissingServersWarning;
import io.sandrift.volume.cli.VolumeMixin;
import picocli.CommandLine.Option;

/**
 * The option {@code --disconnect}, which ends the sessions of initiators that a changed access list
 * no longer allows.
 */
final class DisconnectOption {

  @Option(
      names = "--disconnect",
      description =
          "End the sessions of initiators that are logged in, and that the list keeps out now.")
  private boolean disconnects;

  /**
   * Adds the option to a request's body, but only if it is set, since an older server doesn't know
   * the field.
   */
  ObjectNode in(ObjectNode body) {
    return disconnects ? body.put("disconnect", true) : body;
  }

  /** The same for a request without a body. */
  String parameter() {
    return disconnects ? "&disconnect=true" : "";
  }

  /** Prints the changed list, and how to end the remaining sessions that it no longer allows. */
  static void print(VolumeMixin shared, JsonNode access) {
    shared.print(access, () -> AccessCommand.table(access));
    if (!access.path("sessions").isEmpty()) {
      shared.note(remaining(access));
    }
    MissingServersWarning.print(access, shared.err());
  }

  /** Describes the remaining sessions that the list no longer allows. */
  static String remaining(JsonNode access) {
    int count = access.path("sessions").size();
    return (count == 1 ? "1 session remains" : count + " sessions remain")
        + " whose initiator the list keeps out now; "
        + (access.has("disconnected")
            ? "to end such a session failed, as its server doesn't answer or is of an older"
                + " version."
            : "the same command with --disconnect ends such sessions.");
  }
}
