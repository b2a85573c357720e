package io.sandrift.volume.api.notify;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/** All notification channels. */
@AnswerOf("GET /v1/notifications/channels")
public record ChannelList(List<ChannelView> channels) {}
