package io.sandrift.volume.api.monitoring;

/** The end of a server's log, without secrets. */
public record ServerLogView(String log) {}
