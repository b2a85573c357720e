package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.AnswerOf;
import java.time.Instant;

/** A new token, with which another cluster can pair with this one once. */
@AnswerOf("POST /v1/pair-tokens")
public record PairTokenView(String token, Instant expires) {}
