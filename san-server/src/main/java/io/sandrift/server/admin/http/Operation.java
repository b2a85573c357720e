package io.sandrift.server.admin.http;

import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.operations.OperationState;
import io.sandrift.volume.api.operations.OperationView;
import java.time.Instant;
import java.util.LinkedHashMap;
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
    OperationState state,
    double progress,
    String detail,
    String by,
    @Nullable Instant started,
    @Nullable Instant ended,
    Map<String, String> links) {

  public static final String ROOT = "/v1/operations";

  /** The API path of the operation with that id. */
  static String path(String id) {
    return ROOT + "/" + id;
  }

  public OperationView view() {
    Map<String, String> allLinks = new LinkedHashMap<>();
    allLinks.put("self", path(id));
    allLinks.putAll(links);
    String kind = id.substring(0, id.indexOf('-'));
    double rounded = Math.rint(progress * 1000) / 1000;
    return new OperationView(
        id, kind, target, OpenEnum.of(state), rounded, detail, by, started, ended, allLinks, null);
  }
}
