package io.sandrift.volume.cli.mirroring;

import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code sandrift mirror unpair}, which ends the link with another cluster. */
@Command(
    name = "unpair",
    description = {
      "Forget a paired cluster, and refuse its requests from now on.",
      "",
      "Delete its mirrors first. No volume is erased. Run this at both sites."
    },
    footer = "  sandrift mirror unpair east")
final class MirrorUnpairCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "PAIR", description = "Name of the other site.")
  private String pair = "";

  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    shared.api().unpair(pair);
    shared.printResult(
        Map.of("unpaired", pair),
        "Unpaired from " + pair + ".",
        "Run 'sandrift mirror unpair' there too, if you haven't yet.");
  }
}
