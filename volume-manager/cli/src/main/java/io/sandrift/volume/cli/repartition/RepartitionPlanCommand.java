package io.sandrift.volume.cli.repartition;

import io.sandrift.volume.api.repartition.PlanView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift repartition plan}, which shows which replicas would have to move to
 * add or remove servers or to rebalance them, and how long that would take. It moves nothing, but
 * can save the plan to a file.
 */
@Command(
    name = "plan",
    description =
        "Show what would move, how many bytes and how long that takes, and what it would change."
            + " Nothing moves.",
    footer = {
      "  sandrift repartition plan --add server-4",
      "  sandrift repartition plan --remove server-2 --save plan.json",
      "  sandrift repartition plan --rebalance load --volume db"
    })
final class RepartitionPlanCommand implements Runnable {

  @Mixin private PlanOptions options = new PlanOptions();

  @Option(
      names = "--save",
      paramLabel = "FILE",
      description =
          "Keep the plan in a file, for 'sandrift repartition run --plan'; - prints it alone.")
  private @Nullable Path save;

  @Mixin private RepartitionMixin shared = new RepartitionMixin();

  @Override
  public void run() {
    Answer<PlanView> plan =
        shared.connect().post("/v1/repartition/plan", options.request(), PlanView.class);
    if (save != null && TextFile.isStandard(save)) {
      // Print nothing else, because another program reads this output.
      shared.out().println(plan.json().toPrettyString());
      shared.out().flush();
      return;
    }
    if (save != null) {
      try {
        Files.writeString(save, plan.json().toPrettyString() + System.lineSeparator());
      } catch (IOException e) {
        throw new CommandFailure(
            ExitCode.FAILURE, "the plan can't be written: " + FileFailure.describe(e), e);
      }
    }
    if (shared.isTable()) {
      RepartitionViews.plan(shared.out(), plan.value());
    } else {
      shared.print(plan.json(), TextTable::ofPairs);
    }
  }
}
