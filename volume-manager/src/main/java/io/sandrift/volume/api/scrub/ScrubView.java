package io.sandrift.volume.api.scrub;

import io.sandrift.volume.api.MissingServer;
import java.util.List;

/** The scrubs of the servers that were asked. */
public record ScrubView(List<ServerScrubView> servers, List<MissingServer> missing) {}
