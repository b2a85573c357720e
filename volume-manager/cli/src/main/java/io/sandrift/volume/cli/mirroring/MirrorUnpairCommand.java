package io.sandrift.volume.cli.mirroring;

import io.sandrift.load.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code sandrift mirror unpair}, which ends the link with another cluster. */
@Command(
    name = "unpair",
    description = {
      "Forget a paired cluster, and refuse its requests from now on.",
      "",
      "Delete its mirrors first. No volume is erased. Run this at both sites."
    },
    footer = {"  sandrift mirror unpair east", "  sandrift mirror unpair east --force"})
final class MirrorUnpairCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "PAIR", description = "Name of the other site.")
  private String pair = "";

  @Option(
      names = "--force",
      description =
          "Shut that site out at once. Its mirrors stop, until you pair again or delete them.")
  private boolean isForced;

  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    shared.api().unpair(pair, isForced);
    shared.printResult(
        Json.MAPPER.createObjectNode().put("unpaired", pair),
        "Unpaired from " + pair + ".",
        isForced
            ? "Its mirrors have stopped. Pair again, or end each with 'sandrift mirror delete --force'."
            : "Run 'sandrift mirror unpair' there too, if you haven't yet.");
  }
}
