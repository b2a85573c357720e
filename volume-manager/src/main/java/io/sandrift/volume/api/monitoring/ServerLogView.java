package io.sandrift.volume.api.monitoring;

import io.sandrift.volume.api.AnswerOf;

/** The end of a server's log, without secrets. */
@AnswerOf("GET /v1/servers/{id}/log")
public record ServerLogView(String log) {}
