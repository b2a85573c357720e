package io.sandrift.volume.cli.repartition;

import io.sandrift.volume.api.repartition.PlanRunList;
import io.sandrift.volume.api.repartition.PlanRunView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift repartition status}, which shows the progress of a repartition plan
 * (a set of replica moves between servers), and what each server is doing for it.
 */
@Command(
    name = "status",
    description = "Show a plan's progress, and what each server is doing for it.",
    footer = {"  sandrift repartition status", "  sandrift repartition status 7 --watch"})
final class RepartitionStatusCommand implements Runnable {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ID",
      description = "The plan's number (default: the newest).")
  private @Nullable Long id;

  @Option(names = "--watch", description = "Show the progress until it is over.")
  private boolean watch;

  @Mixin private RepartitionMixin shared = new RepartitionMixin();

  @Override
  public void run() {
    AdminClient client = shared.connect();
    long shown = id == null ? newest(client) : id;
    if (watch) {
      new PlanWatch(client, shared.err()).untilOver(shown);
    }
    shared.print(RepartitionCommand.progress(client, shown), RepartitionViews::progress);
  }

  private static long newest(AdminClient client) {
    List<PlanRunView> plans =
        client.get(RepartitionCommand.PLANS, PlanRunList.class).value().plans();
    if (plans.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "no plan was ever run; 'sandrift repartition plan' makes one");
    }
    return plans.get(0).id();
  }
}
