package io.sandrift.volume.api.monitoring;

import java.util.Map;

/** A server's settings by key, without secrets. */
public record ServerSettingsView(Map<String, String> settings) {}
