package io.sandrift.volume.api.notify;

import java.util.List;

/** All notification channels. */
public record ChannelList(List<ChannelView> channels) {}
