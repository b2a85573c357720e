package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.PairLimitsRequest;
import io.sandrift.volume.api.mirrors.PairView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.Answer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code sandrift mirror limit}, which changes a pair's quota and rate limit. */
@Command(
    name = "limit",
    description = {
      "Limit what this site stores for a paired cluster, and how fast it copies from there.",
      "",
      "Each site has its own limits. They apply to the mirrors for which it is the standby."
    },
    footer = {
      "  sandrift mirror limit east --rate 80Mbit/s",
      "  sandrift mirror limit east --quota 10TiB --rate none"
    })
final class MirrorLimitCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "PAIR", description = "Name of the other site.")
  private String pair = "";

  @Mixin private PairLimitOptions limits = new PairLimitOptions();
  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    PairLimitsRequest request = limits.request();
    if (request.isEmpty()) {
      throw shared.misuse("give --quota or --rate; 'sandrift mirror status' shows the limits");
    }
    Answer<PairView> answer = shared.api().limit(pair, request);
    PairView changed = answer.value();
    shared.printResult(
        answer,
        "Limits for %s: quota %s, rate %s. Its standby volumes here total %s."
            .formatted(
                changed.name(),
                MirrorWords.quota(changed),
                MirrorWords.rate(changed),
                new ByteSize(changed.standbyBytes())));
  }
}
