package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.PairTokenRequest;
import io.sandrift.volume.api.mirrors.PairTokenView;
import io.sandrift.volume.cli.Answer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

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
      "  sandrift mirror token --replace west",
      "  sandrift mirror token --address https://east.example.com:8480"
    })
final class MirrorTokenCommand implements Runnable {

  @Option(
      names = "--replace",
      paramLabel = "PAIR",
      description = "Let the token renew this existing pair's secrets and addresses.")
  private @Nullable String replaced;

  @Mixin private AddressOption addresses = new AddressOption();
  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    PairTokenRequest request =
        new PairTokenRequest(addresses.all(), Objects.requireNonNullElse(replaced, ""));
    Answer<PairTokenView> answer = shared.api().createToken(request);
    PairTokenView made = answer.value();
    shared.printResult(answer, made.token());
    if (shared.isTable()) {
      shared.note(
          "Valid once, until "
              + MirrorWords.time(made.expires())
              + ". At the other site, run this, and paste the token when it asks:");
      shared.note(
          "  sandrift mirror pair NAME-OF-THIS-SITE --as "
              + (replaced == null ? "NAME-OF-THAT-SITE" : replaced + " --replace"));
    }
  }
}
