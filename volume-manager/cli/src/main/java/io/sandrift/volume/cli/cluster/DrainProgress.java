package io.sandrift.volume.cli.cluster;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.sandrift.volume.api.cluster.EnsembleView;
import io.sandrift.volume.api.cluster.ServerView;
import io.sandrift.volume.api.repartition.PlanRunRequest;
import io.sandrift.volume.api.repartition.PlanRunView;
import io.sandrift.volume.api.repartition.RepartitionRequest;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OperationWatch;
import io.sandrift.volume.cli.Terminal;
import io.sandrift.volume.cli.repartition.RepartitionCommand;
import io.sandrift.volume.text.ControlCharacters;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The shared options of the commands that drain a server. Also waits until its sessions have moved,
 * and offers to move the data that exist only there.
 */
final class DrainProgress {

  private static final long POLL_MILLIS = 500;
  private static final int POLLS_AFTER_PLAN = 120;

  @Option(names = "--no-wait", description = "Only begin; 'server list' shows what is left.")
  private boolean isImpatient;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait (default ${DEFAULT-VALUE}).",
      defaultValue = "600")
  private int timeoutSeconds = 600;

  @Option(
      names = "--move-data",
      negatable = true,
      description =
          "Move the volumes that have their only copy there, too; or accept that their hosts will wait (default: ask at a terminal).")
  private @Nullable Boolean movesData;

  private String server = "";
  private PrintWriter out = new PrintWriter(Writer.nullWriter());

  /**
   * Reports on a drain that has begun, and returns the server as it was last seen.
   *
   * @param begun the server, as the request that began the drain has returned it
   */
  Answer<ServerView> follow(
      AdminClient client, Answer<ServerView> begun, PrintWriter report, PrintWriter err) {
    server = begun.value().id();
    out = report;
    String path = ServerListCommand.SERVERS + "/" + ApiPaths.encoded(server);
    Answer<ServerView> drained = awaitSessions(client, path, begun);
    printStopImpact(drained.value());
    new MachineRemoval(client, server)
        .find()
        .map(EnsembleView.Machine::stopCost)
        .ifPresent(this::printLine);
    List<String> volumes = drained.value().onlyCopyOf();
    if (volumes.isEmpty()) {
      return drained;
    }
    if (!wantsMove()) {
      printLine("'sandrift server drain " + server + " --move-data' moves them to other servers");
      return drained;
    }
    RepartitionRequest goal = new RepartitionRequest(List.of(), List.of(server), "none", volumes);
    PlanRunRequest plan = new PlanRunRequest(MissingNode.getInstance(), 0, goal);
    long id = client.post(RepartitionCommand.PLANS, plan, PlanRunView.class).value().id();
    printLine("plan " + id + " moves them; 'sandrift repartition status' shows it");
    if (!isImpatient) {
      new OperationWatch(client, err).untilDone("/v1/operations/repartition-" + id);
      drained = client.get(path, ServerView.class);
      // The last copies leave the maps a moment after the plan has ended.
      for (int poll = 0;
          poll < POLLS_AFTER_PLAN && !drained.value().onlyCopyOf().isEmpty();
          poll++) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        drained = client.get(path, ServerView.class);
      }
      printStopImpact(drained.value());
    }
    return drained;
  }

  /** Keeps a script from stopping a server that hosts depend on, unless it has accepted that. */
  void requireUnneeded(ServerView drained) {
    if (!isImpatient
        && !Objects.equals(movesData, false)
        && !StopCheck.costsToVolumes(drained).isEmpty()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          server
              + " is drained, but hosts would wait while it is stopped; --no-move-data accepts that");
    }
  }

  private boolean wantsMove() {
    if (movesData != null) {
      return movesData;
    }
    return !isImpatient
        && Terminal.user().filter(user -> user.test("Move them to other servers now?")).isPresent();
  }

  private void printStopImpact(ServerView drained) {
    List<String> costs = StopCheck.costsToVolumes(drained);
    costs.forEach(this::printLine);
    if (drained.jointStopCost() != null) {
      printLine(drained.jointStopCost());
    } else if (costs.isEmpty() && drained.stopImpact() != null) {
      printLine("no volume depends on " + server + ": its stop takes no data away");
    }
  }

  private void printLine(String line) {
    out.println(ControlCharacters.escapeLine(line));
    out.flush();
  }

  /** Returns the server as it was last seen. */
  private Answer<ServerView> awaitSessions(
      AdminClient client, String path, Answer<ServerView> first) {
    Answer<ServerView> answer = first;
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
    long before = -1;
    while (true) {
      long left = answer.value().sessions();
      if (left != before) {
        printLine(
            left == 0
                ? server + " is drained: it serves no sessions and takes no new ones"
                : server + " is being drained: " + left + " sessions are left");
        before = left;
      }
      String unmovable = answer.value().unmovableSessions();
      if (unmovable != null && isImpatient) {
        printLine(unmovable);
      } else if (unmovable != null) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            ControlCharacters.escapeLine(unmovable) + ". Draining continues in the background");
      }
      if (left == 0 || isImpatient) {
        return answer;
      }
      if (System.nanoTime() - end > 0) {
        throw new CommandFailure(
            ExitCode.FAILURE, left + " sessions are left; draining continues in the background");
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return answer;
      }
      answer = client.get(path, ServerView.class);
    }
  }
}
