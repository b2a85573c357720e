package io.sandrift.volume.cli.repartition;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.repartition.PlanRateRequest;
import io.sandrift.volume.api.repartition.PlanRunView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.RateConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands that change a plan: {@code sandrift repartition pause}, {@code resume} and so on.
 */
final class RepartitionActionCommands {

  private RepartitionActionCommands() {}

  /** The base class of these commands. It takes the plan's id, connects, and prints the result. */
  abstract static class Action implements Runnable {

    @Parameters(index = "0", paramLabel = "ID", description = "The plan's number.")
    private long id;

    @Mixin private RepartitionMixin shared = new RepartitionMixin();

    abstract Answer<PlanRunView> change(AdminClient client, String plan);

    @Override
    public final void run() {
      Answer<PlanRunView> plan = change(shared.connect(), RepartitionCommand.PLANS + "/" + id);
      shared.print(plan, RepartitionViews::run);
    }
  }

  private static Answer<PlanRunView> post(AdminClient client, String path) {
    return client.post(path, ApiRequest.empty(), PlanRunView.class);
  }

  /** {@code sandrift repartition pause}. */
  @Command(
      name = "pause",
      description = "Pause the copying; what has moved stays. 'resume' continues it.",
      footer = "  sandrift repartition pause 7")
  static final class Pause extends Action {
    @Override
    Answer<PlanRunView> change(AdminClient client, String plan) {
      return post(client, plan + "/pause");
    }
  }

  /** {@code sandrift repartition resume}. */
  @Command(
      name = "resume",
      description = "Continue a plan that was paused.",
      footer = "  sandrift repartition resume 7")
  static final class Resume extends Action {
    @Override
    Answer<PlanRunView> change(AdminClient client, String plan) {
      return post(client, plan + "/resume");
    }
  }

  /** {@code sandrift repartition cancel}. */
  @Command(
      name = "cancel",
      description = "End a plan; what has moved goes back to where it was.",
      footer = {"  sandrift repartition cancel 7", "  sandrift repartition cancel 7 --keep"})
  static final class Cancel extends Action {

    @Option(names = "--keep", description = "Leave what has moved where it is.")
    private boolean keep;

    @Override
    Answer<PlanRunView> change(AdminClient client, String plan) {
      return post(client, plan + "/cancel" + (keep ? "?keep=true" : ""));
    }
  }

  /** {@code sandrift repartition undo}. */
  @Command(
      name = "undo",
      description = "Reverse a plan that has ended, as a new plan.",
      footer = "  sandrift repartition undo 7")
  static final class Undo extends Action {
    @Override
    Answer<PlanRunView> change(AdminClient client, String plan) {
      return post(client, plan + "/undo");
    }
  }

  /** {@code sandrift repartition rate}. */
  @Command(
      name = "rate",
      description = "Set the most that a plan copies each second, all servers together.",
      footer = {"  sandrift repartition rate 7 50MiB", "  sandrift repartition rate 7 0"})
  static final class Rate extends Action {

    @Parameters(
        index = "1",
        paramLabel = "SIZE",
        converter = RateConverter.class,
        description = "Such as 50MiB; 0 for no limit.")
    private ByteSize rate = new ByteSize(0);

    @Override
    Answer<PlanRunView> change(AdminClient client, String plan) {
      return client.put(plan + "/rate", new PlanRateRequest(rate.bytes()), PlanRunView.class);
    }
  }
}
