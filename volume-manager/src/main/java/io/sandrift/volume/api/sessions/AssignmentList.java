package io.sandrift.volume.api.sessions;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/** The last decisions of all servers, the newest first. */
@AnswerOf({"GET /v1/assignments"})
public record AssignmentList(List<AssignmentView> assignments) {}
