package io.sandrift.volume.api.mirrors;

import java.time.Instant;

/** A new token, with which another cluster can pair with this one once. */
public record PairTokenView(String token, Instant expires) {}
