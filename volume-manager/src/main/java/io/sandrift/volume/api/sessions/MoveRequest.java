package io.sandrift.volume.api.sessions;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;

/**
 * Moves a session.
 *
 * @param to the server
 * @param reason kept with the decision
 */
public record MoveRequest(String to, @Default("asked for by an administrator") String reason)
    implements ApiRequest {}
