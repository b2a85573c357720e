package io.sandrift.volume.api.monitoring;

import io.sandrift.volume.api.AnswerOf;
import java.util.Map;

/** A server's settings by key, without secrets. */
@AnswerOf("GET /v1/servers/{id}/settings")
public record ServerSettingsView(Map<String, String> settings) {}
