package io.sandrift.volume.api.repartition;

import java.util.List;

/** The repartition plans that run or have run, the newest first. */
public record PlanRunList(List<PlanRunView> plans) {}
