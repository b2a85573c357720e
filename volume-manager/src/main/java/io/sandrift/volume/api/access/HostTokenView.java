package io.sandrift.volume.api.access;

import io.sandrift.volume.api.AnswerOf;
import java.time.Instant;

/** A new token, with which one host attaches a volume once. */
@AnswerOf({"POST /v1/volumes/{name}/tokens"})
public record HostTokenView(String volume, String token, Instant expires) {}
