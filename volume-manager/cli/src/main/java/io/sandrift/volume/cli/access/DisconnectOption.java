package io.sandrift.volume.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.cli.Silent;
import io.sandrift.volume.cli.VolumeMixin;
import picocli.CommandLine.Option;

/** What becomes of sessions whose initiators a changed access list keeps out. */
final class DisconnectOption {

  @Option(
      names = "--disconnect",
      description =
          "End the sessions of initiators that are logged in, and that the list keeps out now.")
  private boolean disconnects;

  /** The request's body with the option in it. A server that doesn't know it isn't told of a no. */
  ObjectNode in(ObjectNode body) {
    return disconnects ? body.put("disconnect", true) : body;
  }

  /** The same for a request without a body. */
  String parameter() {
    return disconnects ? "&disconnect=true" : "";
  }

  /** Prints the changed list, and what can be done about those who are still there. */
  static void print(VolumeMixin shared, JsonNode access) {
    shared.print(access, () -> AccessCommand.table(access));
    if (!access.path("sessions").isEmpty()) {
      shared.note(remaining(access));
    }
    Silent.tell(access, shared.err());
  }

  /** A sentence about those who are still there. */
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
