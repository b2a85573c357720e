package io.sandrift.volume.cli.mirroring;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code sandrift mirror token}, which prints a one-time token for pairing. */
@Command(
    name = "token",
    description = {
      "Print a token with which another cluster pairs with this one.",
      "",
      "It works once, within an hour. Whoever has it can pair, so pass it on as you would a password."
    },
    footer = {
      "  sandrift mirror token",
      "  sandrift mirror token --address https://east.example.com:8480"
    })
final class MirrorTokenCommand implements Runnable {

  @Mixin private AddressOption addresses = new AddressOption();
  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    MirrorApi.PairToken made = shared.api().createToken(addresses.addTo(MirrorApi.request()));
    shared.printResult(made, made.token());
    if (shared.isTable()) {
      shared.note(
          "Valid once, until " + MirrorWords.time(made.expires()) + ". At the other site, run:");
      shared.note("  sandrift mirror pair NAME-OF-THIS-SITE TOKEN --as NAME-OF-THAT-SITE");
    }
  }
}
