package io.sandrift.volume.api.access;

import java.time.Instant;

/** A new token, with which one host attaches a volume once. */
public record HostTokenView(String volume, String token, Instant expires) {}
