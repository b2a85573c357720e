package io.sandrift.volume.api.notify;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/** The silences that haven't ended. */
@AnswerOf({"GET /v1/notifications/silences"})
public record SilenceList(List<SilenceView> silences, List<String> alertNames) {}
