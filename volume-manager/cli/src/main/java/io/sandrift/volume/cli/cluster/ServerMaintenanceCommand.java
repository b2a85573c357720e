package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.cluster.MaintenanceRequest;
import io.sandrift.volume.api.cluster.ServerView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Durations;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift server maintenance}, which starts or ends a planned downtime of a
 * server. The server's sessions move away, and for the given time its missing replicas are not
 * rebuilt elsewhere and raise no alert.
 */
@Command(
    name = "maintenance",
    description = {
      "Drain a server for a while, and keep the others from rebuilding its copies.",
      "Its missing copies raise no alert meanwhile; all other trouble does."
    },
    exitCodeList = {
      "3:there is no such server",
      "4:its stop would make hosts wait, a session can't be moved, or it is being removed"
    },
    footer = {
      "  sandrift server maintenance server-2 --for 4h",
      "  sandrift server maintenance server-2 --for 4h --move-data",
      "  sandrift server maintenance server-2 --end"
    })
public final class ServerMaintenanceCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "ID", description = "The server.")
  private String server = "";

  @Option(
      names = "--for",
      paramLabel = "TIME",
      description = "How long from now, such as 90m or 4h; at most 7d. Repeat it to extend.")
  private @Nullable String length;

  @Option(names = "--end", description = "End it now: the server takes sessions again.")
  private boolean isEnd;

  @Option(
      names = "--force",
      description = "Even if volumes can't tolerate it together with another server's maintenance.")
  private boolean isForced;

  @Mixin private DrainProgress drain = new DrainProgress();
  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    if (isEnd == (length != null)) {
      throw shared.misuse("give either --for with a time, such as 4h, or --end");
    }
    String path = ServerListCommand.SERVERS + "/" + ApiPaths.encoded(server);
    Answer<ServerView> answer =
        length == null
            ? shared.connect().delete(path + "/maintenance", ServerView.class)
            : begin(path, length);
    shared.print(answer, ServerMaintenanceCommand::table);
    if (!isEnd && !isForced) {
      drain.requireUnneeded(answer.value());
      // Two maintenances that begin at the same moment aren't refused.
      if (answer.value().jointStopCost() != null) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "the maintenance has begun, but another server may stop too; --force accepts that");
      }
    }
  }

  private Answer<ServerView> begin(String path, String typed) {
    long seconds;
    try {
      seconds = Durations.parse(typed).toSeconds();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(shared.command().commandLine(), "--for: " + e.getMessage(), e);
    }
    AdminClient client = shared.connect();

    Answer<ServerView> begun =
        client.put(
            path + "/maintenance", new MaintenanceRequest(seconds, isForced), ServerView.class);
    return drain.follow(
        client,
        begun,
        shared.isTable() ? shared.command().commandLine().getOut() : shared.err(),
        shared.err());
  }

  private static TextTable table(ServerView server) {
    return TextTable.ofPairs()
        .row("Server", server.id())
        .row("Maintenance", end(server).orElse("none"))
        .row("Draining", server.draining() ? "yes" : "no");
  }

  /** When a server's maintenance ends, in words; empty if it isn't in maintenance. */
  static Optional<String> end(ServerView server) {
    Instant until = server.maintenanceUntil();
    if (until == null) {
      return Optional.empty();
    }
    Duration left = Duration.between(Instant.now(), until);
    return Optional.of(
        "until %s (%s)".formatted(until, Words.rounded(left.isNegative() ? Duration.ZERO : left)));
  }
}
