package io.sandrift.volume.cli.volume;

import io.sandrift.volume.api.volumes.RedundancyView;
import io.sandrift.volume.api.volumes.VolumeList;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.LabelArguments;
import io.sandrift.volume.cli.ListOptions;
import io.sandrift.volume.cli.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift volume list}, which lists volumes, and can search, filter and sort
 * them.
 */
@Command(
    name = "list",
    aliases = "ls",
    description = {
      "List volumes, or search their names, service classes and labels.",
      "",
      "USED is what one copy takes, with snapshots and clones. A clone says 'shared', because its space is counted with the oldest volume of its family. -o wide adds the URL."
    },
    footer = {
      "  sandrift volume list",
      "  sandrift volume list --search db --page 2",
      "  sandrift volume list --sort used --reverse --limit 10",
      "  sandrift volume list --state degraded,unreachable",
      "  sandrift volume list --label tier=gold",
      "  sandrift volume list -o json | jq -r '.volumes[].urls[0]'"
    })
final class VolumeListCommand implements Runnable {

  /** How many volumes get a warning of their own beneath the table. */
  private static final int MAX_WARNINGS = 20;

  @Option(
      names = "--state",
      paramLabel = "STATES",
      description =
          "Only those in one of these states, separated by commas: unreachable, failing-over,"
              + " writes-waiting, degraded, rebuilding, single-copy, whole.")
  private String states = "";

  @Option(
      names = "--service-class",
      paramLabel = "CLASS",
      description = "Only those of this service class.")
  private String serviceClass = "";

  @Option(
      names = "--server",
      paramLabel = "ID",
      description = "Only those with partitions at this server.")
  private String server = "";

  @Option(
      names = {"-l", "--label"},
      paramLabel = "SELECTOR",
      description = LabelArguments.SELECTOR)
  private List<String> selectors = new ArrayList<>();

  @Option(
      names = "--sort",
      paramLabel = "KEY",
      description =
          "name (default), size, used, sessions, iops, throughput, created, class, replicas or health (worst first).")
  private String sort = "";

  @Mixin private ListOptions options = new ListOptions();
  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    Answer<VolumeList> answer =
        options.fetch(
            shared.connect(),
            ApiPaths.VOLUMES,
            "volumes",
            sort,
            Map.of(
                "state",
                states,
                "class",
                serviceClass,
                "server",
                server,
                "label",
                String.join(",", selectors)),
            VolumeList.class);
    VolumeList list = answer.value();
    TextTable table = VolumeViews.list(list.volumes());
    if (shared.isTable() && table.size() == 0 && list.total() == 0) {
      boolean isFiltered =
          options.isSearch() || !selectors.isEmpty() || !(states + serviceClass + server).isEmpty();
      shared.note(
          isFiltered
              ? "No volume matches."
              : "No volumes yet; 'sandrift volume create NAME --size 10GiB' makes one.");
      return;
    }
    shared.print(answer.json(), () -> table);
    if (shared.isTable()) {
      warn(list.volumes());
      options.printPosition(
          list.volumes().size(), list.total(), list.next() != null, "volumes", shared);
      shared.err().flush();
    }
  }

  private void warn(List<VolumeView> volumes) {
    int incomplete = 0;
    for (VolumeView volume : volumes) {
      RedundancyView redundancy = volume.redundancy();
      if (redundancy != null && !redundancy.hasAllCopies() && ++incomplete <= MAX_WARNINGS) {
        shared.note(
            "%s: %s; %s"
                .formatted(volume.name(), redundancy.summary(), redundancy.nextLoss().summary()));
      }
    }
    if (incomplete > MAX_WARNINGS) {
      shared.note(incomplete + " of these lack copies; 'sandrift volume show NAME' says why.");
    }
  }
}
