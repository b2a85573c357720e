package io.sandrift.volume.api.sessions;

import io.sandrift.volume.api.AnswerOf;

/** A session that an administrator has disconnected. */
@AnswerOf({"POST /v1/sessions/{id}/disconnect"})
public record EndedSessionView(
    String id, String client, String address, String volume, String server) {}
