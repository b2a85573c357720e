package io.sandrift.volume.api.cluster;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/** The servers that run, and then those that are down for maintenance. */
@AnswerOf("GET /v1/servers")
public record ServerList(List<ServerView> servers) {}
