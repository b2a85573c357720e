package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.cluster.CatalogRecoveryRequest;
import io.sandrift.volume.api.cluster.CatalogRecoveryView;
import io.sandrift.volume.api.cluster.CatalogRecoveryView.CatalogState;
import io.sandrift.volume.api.cluster.CatalogRecoveryView.Server;
import io.sandrift.volume.api.cluster.CatalogRecoveryView.Volume;
import io.sandrift.volume.api.cluster.CatalogRecoveryView.VolumeState;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift cluster recover}, which rebuilds the volume catalog in an empty or
 * outdated ZooKeeper from the metadata on the servers' disks. Without {@code --yes}, it only shows
 * what it would do.
 */
@Command(
    name = "recover",
    description = {
      "Rebuild the catalog in an empty or old ZooKeeper from the servers' disks.",
      "",
      "Start ZooKeeper and all servers first. Nothing is lost if all of them answer. Without --yes, this only shows what would be done.",
      "",
      "With --is-off, it also releases volumes that wait for an absent server after a full stop."
    },
    exitCodeList = {
      ExitCode.OK_LINE + "; also if there is nothing to recover",
      ExitCode.USAGE_LINE + "; or --accept-loss is missing",
      "4:it can't be done now; the message says why"
    },
    footer = {
      "  sandrift cluster recover",
      "  sandrift cluster recover --yes",
      "  sandrift cluster recover --is-off server-3 --accept-loss --yes",
      "  sandrift cluster recover --new-ensemble --yes"
    })
public final class ClusterRecoverCommand implements Runnable {
  private static final String PATH = "/v1/cluster/recovery";

  @Option(
      names = "--is-off",
      arity = "1..*",
      split = ",",
      paramLabel = "SERVER",
      description = "Confirm that these servers are off, and can't come back by themselves.")
  private List<String> off = new ArrayList<>();

  @Option(names = "--accept-loss", description = "Continue even if volumes may lose data.")
  private boolean acceptsLoss;

  @Mixin private Consent.AfterPreview consent = new Consent.AfterPreview();

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    recover(shared.connect());
  }

  public boolean isConfirmed() {
    return consent.isGiven();
  }

  public boolean namesAbsentServers() {
    return !off.isEmpty();
  }

  /** Shows or does the recovery through that server. */
  public void recover(AdminClient client) {
    Answer<CatalogRecoveryView> answer =
        client.get(
            PATH + (off.isEmpty() ? "" : "?isOff=" + ApiPaths.encoded(String.join(",", off))),
            CatalogRecoveryView.class);
    CatalogRecoveryView preview = answer.value();
    boolean mayLoseData = preview.mayLoseData();
    shared.print(answer, ClusterRecoverCommand::table);
    if (preview.reason() == null) {
      shared.note("The catalog is current; there is nothing to recover.");
      return;
    }
    shared.note(preview.reason() + ".");
    if (preview.obstacle() != null) {
      throw new CommandFailure(ExitCode.CONFLICT, ControlCharacters.escapeLine(preview.obstacle()));
    }
    if (!consent.isGiven()) {
      shared.note(
          "Nothing was changed. To continue, repeat with "
              + (mayLoseData ? "--accept-loss --yes." : "--yes."));
      return;
    }
    if (mayLoseData && !acceptsLoss) {
      throw new CommandFailure(
          ExitCode.USAGE,
          (preview.volumes().stream().anyMatch(each -> each.state().is(VolumeState.CONFLICT))
                  ? "volumes would lose changes"
                  : "it can't be checked whether volumes lose data")
              + ", so nothing was changed; to continue, repeat with --accept-loss");
    }
    CatalogRecoveryRequest request = new CatalogRecoveryRequest(off, acceptsLoss);
    CatalogRecoveryView done = client.post(PATH, request, CatalogRecoveryView.class).value();
    shared.note(
        done.catalog().is(CatalogState.OUTDATED)
            ? "Recovered "
                + Words.counted(done.volumes().size(), "volume")
                + ". The servers now start by themselves; see 'sandrift cluster status'."
            : "No volume waits for these servers any more.");
  }

  private static TextTable table(CatalogRecoveryView preview) {
    TextTable table = TextTable.headed("KIND", "STATE", "COUNT", "NAMES", "MEANING");
    boolean isRebuild = preview.catalog().is(CatalogState.OUTDATED);
    addRows(table, "server", byState(preview.servers(), Server::state, Server::id), isRebuild);
    addRows(table, "volume", byState(preview.volumes(), Volume::state, Volume::name), isRebuild);
    return table;
  }

  private static <T> Map<String, List<String>> byState(
      List<T> all, Function<T, OpenEnum<?>> state, Function<T, String> name) {
    Map<String, List<String>> byState = new TreeMap<>();
    for (T each : all) {
      byState
          .computeIfAbsent(state.apply(each).text(), first -> new ArrayList<>())
          .add(name.apply(each));
    }
    return byState;
  }

  private static void addRows(
      TextTable table, String kind, Map<String, List<String>> byState, boolean isRebuild) {

    byState.forEach(
        (state, names) ->
            table.row(
                kind,
                state,
                Integer.toString(names.size()),
                Words.listed(names),
                meaning(state, isRebuild)));
  }

  private static String meaning(String state, boolean isRebuild) {
    return switch (state) {
      case "missing" -> "start it, or name it in --is-off";
      case "off" -> isRebuild ? "its copies are abandoned" : "no longer waited for";
      case "old-disk" -> "its copies are abandoned";
      case "decided" -> "nothing is lost";
      case "undecided" -> "can't be checked: a missing server or an old disk may hide newer data";
      case "conflict" -> "changes made in the old ZooKeeper are lost";
      case "waiting" -> "closed; nothing is lost unless ZooKeeper was restored";
      default -> "-";
    };
  }
}
