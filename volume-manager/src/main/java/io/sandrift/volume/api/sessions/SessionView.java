package io.sandrift.volume.api.sessions;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.AnswerOf;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An iSCSI session.
 *
 * @param movingTo the server to which it is being moved; null if it stays
 * @param why the decision that brought it to its server; null if there was none
 * @param decisions all that concern it, the newest first; not in lists
 */
@AnswerOf({"GET /v1/sessions/{id}", "POST /v1/sessions/{id}/move"})
public record SessionView(
    String id,
    String client,
    String isid,
    String address,
    String volume,
    String target,
    String serviceClass,
    String server,
    Instant since,
    long commands,
    long bytesRead,
    long bytesWritten,
    @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String movingTo,
    @Nullable String loginRefusal,
    @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable AssignmentView why,
    @Nullable Zones zones,
    @Nullable Data data,
    @Nullable List<AssignmentView> decisions) {

  /** The zones of a session's host and server. */
  public record Zones(String host, String server, double crossingShare) {}

  /** How much of a volume the session's server has. */
  public record Data(double primaryShare, double lackingShare) {}
}
