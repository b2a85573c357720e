package io.sandrift.volume.api.notify;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;

/**
 * Silences alerts.
 *
 * @param seconds how long it lasts: up to 90 days, or 100 years if an alert is named
 * @param alert an alert's name; empty for any
 * @param server empty for any
 * @param volume empty for any
 */
public record SilenceRequest(
    long seconds,
    @Default("") String alert,
    @Default("") String server,
    @Default("") String volume,
    @Default("") String reason)
    implements ApiRequest {}
