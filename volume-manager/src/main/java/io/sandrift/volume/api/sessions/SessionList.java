package io.sandrift.volume.api.sessions;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.MissingServer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the sessions.
 *
 * @param next the parameter {@code after} of the next page; null on the last
 */
@AnswerOf({"GET /v1/sessions"})
public record SessionList(
    List<SessionView> sessions,
    int total,
    @Nullable String next,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<MissingServer> missing) {}
