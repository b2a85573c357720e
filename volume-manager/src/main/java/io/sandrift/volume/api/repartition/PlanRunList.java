package io.sandrift.volume.api.repartition;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/** The repartition plans that run or have run, the newest first. */
@AnswerOf("GET /v1/repartition/plans")
public record PlanRunList(List<PlanRunView> plans) {}
