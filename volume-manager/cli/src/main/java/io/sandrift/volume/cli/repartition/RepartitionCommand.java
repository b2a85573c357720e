package io.sandrift.volume.cli.repartition;

import io.sandrift.volume.api.repartition.PlanProgressView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import picocli.CommandLine.Command;

/** {@code sandrift repartition}: moves partitions between servers. */
@Command(
    name = "repartition",
    description = {
      "Move partitions between servers while volumes are in use.",
      "A plan says which partitions go where and what that costs; nothing moves before it is run."
    },
    subcommands = {
      RepartitionPlanCommand.class,
      RepartitionRunCommand.class,
      RepartitionStatusCommand.class,
      RepartitionActionCommands.Pause.class,
      RepartitionActionCommands.Resume.class,
      RepartitionActionCommands.Cancel.class,
      RepartitionActionCommands.Undo.class,
      RepartitionActionCommands.Rate.class,
      RepartitionHistoryCommand.class
    },
    exitCodeList = {
      "3:there is no such plan",
      "4:the plan can't be made or run now; the message says why"
    },
    footer = {
      "  sandrift repartition plan --add server-4",
      "  sandrift repartition run --add server-4 --rate 100MiB --watch",
      "  sandrift repartition status",
      "  sandrift repartition cancel 7"
    })
public final class RepartitionCommand {

  /** Where the admin API keeps the plans. */
  public static final String PLANS = "/v1/repartition/plans";

  static Answer<PlanProgressView> progress(AdminClient client, long id) {
    return client.get(PLANS + "/" + id, PlanProgressView.class);
  }
}
