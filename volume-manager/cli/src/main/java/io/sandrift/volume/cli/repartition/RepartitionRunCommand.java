package io.sandrift.volume.cli.repartition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.repartition.PlanProgressView;
import io.sandrift.volume.api.repartition.PlanRunRequest;
import io.sandrift.volume.api.repartition.PlanRunView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.RateConverter;
import io.sandrift.volume.files.FileFailure;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift repartition run}, which starts moving replicas between servers, by a
 * saved plan or a newly computed one. The volumes stay in use.
 */
@Command(
    name = "run",
    description = "Run a plan: one that was saved, or one made anew. Volumes stay in use.",
    footer = {
      "  sandrift repartition run --add server-4 --watch",
      "  sandrift repartition run --plan plan.json --rate 50MiB"
    })
final class RepartitionRunCommand implements Runnable {

  @Mixin private PlanOptions options = new PlanOptions();

  @Option(
      names = "--plan",
      paramLabel = "FILE",
      description = "The plan that 'sandrift repartition plan --save' wrote; - is standard input.")
  private @Nullable Path plan;

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      defaultValue = "0",
      converter = RateConverter.class,
      description = "The most to copy each second, all servers together (default: no limit).")
  private ByteSize rate = new ByteSize(0);

  @Option(names = "--watch", description = "Show the progress until it is over.")
  private boolean watch;

  @Mixin private RepartitionMixin shared = new RepartitionMixin();

  @Override
  public void run() {
    if (plan == null == options.isEmpty()) {
      throw shared.misuse(
          "give either --plan FILE or what to plan: --add, --remove or --rebalance");
    }
    PlanRunRequest request =
        new PlanRunRequest(
            plan == null ? MissingNode.getInstance() : read(plan), rate.bytes(), options.request());
    AdminClient client = shared.connect();
    Answer<PlanRunView> begun = client.post(RepartitionCommand.PLANS, request, PlanRunView.class);
    if (!watch) {
      shared.print(begun, RepartitionViews::run);
      return;
    }
    long id = begun.value().id();
    new PlanWatch(client, shared.err()).untilOver(id);
    Answer<PlanProgressView> progress = RepartitionCommand.progress(client, id);
    PlanRunView ended = progress.value().run();
    shared.print(progress.json(), () -> RepartitionViews.run(ended));
    if (!ended.state().is(PlanRunView.State.DONE)) {
      throw new CommandFailure(
          ExitCode.FAILURE, "the plan ended " + ended.state() + ": " + ended.note());
    }
  }

  private static JsonNode read(Path file) {
    try (InputStream stream = TextFile.isStandard(file) ? System.in : Files.newInputStream(file)) {
      if (!(Json.MAPPER.readTree(stream) instanceof ObjectNode plan)) {
        throw new CommandFailure(
            ExitCode.USAGE,
            file + " has no plan; 'sandrift repartition plan --save FILE' writes one");
      }
      // Fields that only inform the reader aren't part of a plan.
      plan.remove("expectedSeconds");
      plan.remove("expectedBytesPerSecond");
      return plan;
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "the plan " + file + " can't be read: " + FileFailure.describe(e), e);
    }
  }
}
