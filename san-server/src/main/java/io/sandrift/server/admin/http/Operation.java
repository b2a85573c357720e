package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The status of a long-running operation, such as a drain or a backup, as {@code /v1/operations}
 * shows it. The work continues after the request that started it was answered.
 *
 * @param id the kind, a hyphen, and a part that is unique within the kind
 * @param target the object of the work
 * @param progress the fraction done, 0 to 1
 * @param detail the subject, progress and outcome, in words
 * @param by the requesting user; empty if not recorded
 * @param started null if unknown
 * @param ended null while the work continues, or if unknown
 * @param links paths of related resources, by name
 */
public record Operation(
    String id,
    String target,
    State state,
    double progress,
    String detail,
    String by,
    @Nullable Instant started,
    @Nullable Instant ended,
    Map<String, String> links) {

  public static final String ROOT = "/v1/operations";

  /** The state of an operation. */
  public enum State {
    RUNNING,
    PAUSED,
    DONE,
    FAILED,
    CANCELLED
  }

  /** The API path of the operation with that id. */
  static String path(String id) {
    return ROOT + "/" + id;
  }

  public ObjectNode view() {
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("id", id)
            .put("kind", id.substring(0, id.indexOf('-')))
            .put("target", target)
            .put("state", state.name().toLowerCase(Locale.ROOT))
            .put("progress", Math.rint(progress * 1000) / 1000)
            .put("detail", detail)
            .put("by", by);
    if (started != null) {
      view.put("started", started.toString());
    }
    if (ended != null) {
      view.put("ended", ended.toString());
    }
    ObjectNode all = view.putObject("links").put("self", path(id));
    links.forEach(all::put);
    return view;
  }
}
