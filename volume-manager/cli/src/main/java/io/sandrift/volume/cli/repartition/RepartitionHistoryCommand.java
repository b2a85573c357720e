package io.sandrift.volume.cli.repartition;

import io.sandrift.volume.api.repartition.PlanRunList;
import io.sandrift.volume.cli.Answer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift repartition history}, which lists the running and past repartition
 * plans (sets of replica moves between servers), the newest first.
 */
@Command(
    name = "history",
    description = "List the plans that run or ran, the newest first.",
    footer = {"  sandrift repartition history", "  sandrift repartition history -o json"})
final class RepartitionHistoryCommand implements Runnable {

  @Mixin private RepartitionMixin shared = new RepartitionMixin();

  @Override
  public void run() {
    Answer<PlanRunList> answer = shared.connect().get(RepartitionCommand.PLANS, PlanRunList.class);
    shared.print(answer.part("plans"), () -> RepartitionViews.runs(answer.value().plans()));
  }
}
