package io.sandrift.volume.api.notify;

import java.time.Instant;

/**
 * Suppresses the notifications of matching alerts for a time.
 *
 * @param alert an alert's name; empty for any
 * @param server empty for any
 * @param volume empty for any
 * @param by the user who set it
 */
public record SilenceView(
    String id,
    String alert,
    String server,
    String volume,
    Instant until,
    String reason,
    String by) {}
