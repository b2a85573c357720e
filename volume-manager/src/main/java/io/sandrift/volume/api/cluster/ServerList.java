package io.sandrift.volume.api.cluster;

import java.util.List;

/** The servers that run, and then those that are down for maintenance. */
public record ServerList(List<ServerView> servers) {}
