package io.sandrift.volume.api.notify;

/** A test message that a channel has accepted, and the server that sent it. */
public record ChannelTestView(String name, String sentBy) {}
