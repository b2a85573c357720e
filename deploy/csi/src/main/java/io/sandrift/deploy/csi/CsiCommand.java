package io.sandrift.deploy.csi;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * {@code sandrift csi}: the parent of the commands that run and check the Container Storage
 * Interface (CSI) driver, through which Kubernetes uses Sandrift volumes.
 */
@Command(
    name = "csi",
    description = {
      "Run the CSI driver, by which Kubernetes uses volumes.",
      "",
      "The Helm chart and the manifests run these commands; see docs/tutorials/kubernetes-csi.md."
    },
    footer = {
      "  sandrift csi check --admin https://192.0.2.11:8480",
      "  sandrift csi node --node worker-1"
    })
public final class CsiCommand {

  private CsiCommand() {}

  public static CommandLine commandLine(String version) {
    return new CommandLine(new CsiCommand())
        .addSubcommand(new ControllerCommand(version))
        .addSubcommand(new NodeCommand(version))
        .addSubcommand(new CheckCommand());
  }
}
