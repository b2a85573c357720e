package io.sandrift.volume.api.notify;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;

/** Silences alerts. */
public record SilenceRequest(
    long seconds,
    @Default("") String alert,
    @Default("") String server,
    @Default("") String volume,
    @Default("") String reason)
    implements ApiRequest {}
