package io.sandrift.volume.api.sessions;

/** A session that an administrator has disconnected. */
public record EndedSessionView(
    String id, String client, String address, String volume, String server) {}
