package io.sandrift.volume.api.scrub;

import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.MissingServer;
import java.util.List;

/** The scrubs of the servers that were asked. */
@AnswerOf({"GET /v1/scrub", "POST /v1/scrub"})
public record ScrubView(List<ServerScrubView> servers, List<MissingServer> missing) {}
