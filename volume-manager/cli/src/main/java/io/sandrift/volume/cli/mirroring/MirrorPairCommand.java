package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.PairRequest;
import io.sandrift.volume.api.mirrors.PairView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.TokenInput;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code sandrift mirror pair}, which links this cluster with a token's cluster. */
@Command(
    name = "pair",
    description = {
      "Pair this cluster with the one that printed a token.",
      "",
      "The link is tested in both directions first. If one fails, nothing changes, and the token stays valid.",
      "",
      "Either site can then mirror volumes to the other. To renew the secrets and addresses, pair again under the same names, with --replace at both sites. The mirrors stay."
    },
    footer = {
      "  sandrift mirror pair east --as west",
      "  sandrift mirror pair east --as west --address https://203.0.113.7:8480",
      "  sandrift mirror pair east --as west --quota 10TiB --rate 80Mbit/s < token.txt"
    })
final class MirrorPairCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "PAIR", description = "A name for the other site.")
  private String pair = "";

  // A token that a terminal has wrapped arrives as several words.
  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "TOKEN",
      description =
          "What 'sandrift mirror token' printed there. Without it, or with -, the command asks for it, or reads standard input.")
  private List<String> token = new ArrayList<>();

  @Option(
      names = "--as",
      required = true,
      paramLabel = "NAME",
      description = "The name by which the other site will know this one.")
  private String localName = "";

  @Option(
      names = "--replace",
      description = "Renew the pair of this name: the site that made the token gets its mirrors.")
  private boolean mayReplace;

  @Mixin private AddressOption addresses = new AddressOption();
  @Mixin private PairLimitOptions limits = new PairLimitOptions();
  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    PairRequest request =
        new PairRequest(
            pair,
            Words.withoutBlanks(TokenInput.read(token, "sandrift mirror token")),
            localName,
            mayReplace,
            addresses.all(),
            limits.request());
    Answer<PairView> paired = shared.api().pair(request);
    PairView made = paired.value();
    shared.printResult(
        paired,
        "Paired with %s, which knows this site as %s.".formatted(made.name(), made.localName()),
        made.problem().isEmpty() ? "" : "Warning: " + made.problem(),
        "To mirror volumes, run at %s: sandrift mirror create NAME VOLUME... --to %s"
            .formatted(made.name(), made.localName()));
  }
}
