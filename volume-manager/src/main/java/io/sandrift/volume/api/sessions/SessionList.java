package io.sandrift.volume.api.sessions;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.MissingServer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the sessions.
 *
 * @param total how many there are on all pages
 * @param next the parameter {@code after} of the next page; null on the last
 * @param missing servers that might serve more sessions, and gave no answer in time
 */
public record SessionList(
    List<SessionView> sessions,
    int total,
    @Nullable String next,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<MissingServer> missing) {}
