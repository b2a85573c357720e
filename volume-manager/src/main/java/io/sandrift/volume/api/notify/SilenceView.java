package io.sandrift.volume.api.notify;

import io.sandrift.volume.api.AnswerOf;
import java.time.Instant;

/** Suppresses the notifications of matching alerts for a time. */
@AnswerOf({"POST /v1/notifications/silences"})
public record SilenceView(
    String id,
    String alert,
    String server,
    String volume,
    Instant until,
    String reason,
    String by) {}
