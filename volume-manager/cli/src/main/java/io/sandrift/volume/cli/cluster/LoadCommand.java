package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.monitoring.LoadView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift load}, which shows each server's pressure and what contributes to it.
 * Pressure is a normalised load: 0 is idle, and 1 is saturated.
 */
@Command(
    name = "load",
    description = {
      "Show the load of the system: every server's pressure, and what makes it up.",
      "",
      "A pressure of 0 is an idle server, 1 a saturated one, on any hardware. docs/explanations/load.md says how"
          + " it is computed."
    },
    footer = {
      "  sandrift load",
      "  sandrift load --details -o json | jq '.servers[].clients'",
      "  sandrift top"
    })
public final class LoadCommand implements Runnable {

  @Mixin private AdminMixin shared = new AdminMixin();

  @Option(
      names = "--details",
      description = "With each server's heaviest resources and sessions (json and yaml).")
  private boolean details;

  @Override
  public void run() {
    Answer<LoadView> answer =
        shared.connect().get(details ? "/v1/load?details=true" : "/v1/load", LoadView.class);
    LoadView load = answer.value();
    PrintWriter out = shared.out();
    shared.print(answer.json(), () -> LoadViews.servers(load).onlyIfWide("IN FLIGHT", "KNEE"));
    if (shared.isTable()) {
      out.println(LoadViews.system(load));
      LoadViews.impairments(load).forEach(out::println);
      shared.section(LoadViews.nodes(load));
      out.flush();
    }
  }
}
