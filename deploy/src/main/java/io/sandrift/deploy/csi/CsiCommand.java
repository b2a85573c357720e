package io.sandrift.deploy.csi;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code sandrift csi}: the driver for Kubernetes. */
@Command(
    name = "csi",
    description = {
      "Run the CSI driver, by which Kubernetes uses volumes.",
      "",
      "The Helm chart and the manifests run these commands; see docs/kubernetes-csi.md."
    },
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  sandrift csi check --admin https://192.0.2.11:8480",
      "  sandrift csi node --node worker-1"
    })
public final class CsiCommand implements Runnable {

  @Spec private CommandSpec spec = CommandSpec.create();

  private CsiCommand() {}

  public static CommandLine commandLine(String version) {
    return new CommandLine(new CsiCommand())
        .addSubcommand(new ControllerCommand(version))
        .addSubcommand(new NodeCommand(version))
        .addSubcommand(new CheckCommand());
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "say what to do: controller, node or check");
  }
}
