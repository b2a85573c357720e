package io.sandrift.volume.api.notify;

import io.sandrift.volume.api.AnswerOf;

/** A test message that a channel has accepted, and the server that sent it. */
@AnswerOf("POST /v1/notifications/channels/{channel}/test")
public record ChannelTestView(String name, String sentBy) {}
