package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/** The service classes that have limits. */
@AnswerOf("GET /v1/limits")
public record ClassLimitsList(List<ClassLimitsView> classes) {}
