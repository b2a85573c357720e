package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorRequest;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.NameConverter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code sandrift mirror create}, which begins to mirror volumes to a paired site. */
@Command(
    name = "create",
    description = {
      "Mirror volumes to a paired cluster, and wait for the first copy.",
      "",
      "The volumes of one mirror are always consistent with each other, and change sites together. Hosts keep using them. The copy continues if this command is ended."
    },
    footer = {
      "  sandrift mirror create shop db log --to west",
      "  sandrift mirror create vm100 --label proxmox/guest=100 --to west --every 5m"
    })
final class MirrorCreateCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "MIRROR", description = "A name for the mirror.")
  private String name = "";

  @Parameters(
      index = "1..*",
      paramLabel = "VOLUME",
      converter = NameConverter.class,
      description = "Its volumes, up to 64.")
  private List<VolumeName> volumes = new ArrayList<>();

  @Option(
      names = {"-l", "--label"},
      paramLabel = "SELECTOR",
      description =
          "Instead of names: all volumes with these labels, also future ones. Write KEY=VALUE or KEY; KEY!=VALUE and !KEY narrow that. Repeat, or separate by commas.")
  private List<String> labels = new ArrayList<>();

  @Option(
      names = "--to",
      required = true,
      paramLabel = "PAIR",
      description = "Name of the other site.")
  private String pair = "";

  @Option(
      names = "--every",
      paramLabel = "TIME",
      converter = IntervalConverter.class,
      description = "How often the changes are copied, from 10s to 24h (default: 30s).")
  private @Nullable Duration interval;

  @Mixin private WaitOption wait = new WaitOption();
  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    if (volumes.isEmpty() == labels.isEmpty()) {
      throw shared.misuse("after the mirror's name, give either its volumes or --label");
    }
    MirrorApi api = shared.api();
    Answer<MirrorView> answer = api.create(request());
    MirrorView created = answer.value();
    String begun = "Created mirror '%s' of %s.".formatted(name, MirrorWords.volumes(created));
    MirrorWords.warnings(created, "empty", "incomplete").forEach(shared::note);
    if (!wait.waits() || created.volumes().isEmpty()) {
      shared.printResult(answer, begun, WaitOption.whereToLook(name));
      return;
    }
    shared.note(begun + " Waiting for the first copy, which continues if you press Ctrl-C.");
    Answer<MirrorView> last = shared.watch(api, name).untilCopied();
    MirrorView copied = last.value();
    MirrorWords.warnings(copied, "no-access").forEach(shared::note);
    shared.printResult(
        last,
        "%s has a complete copy of mirror '%s', and fetches the changes every %s."
            .formatted(copied.pair(), name, MirrorWords.interval(copied)),
        "To try the copy, run at %s: sandrift mirror test %s".formatted(copied.pair(), name));
  }

  private MirrorRequest request() {
    return new MirrorRequest(
        name,
        pair,
        volumes.stream().map(VolumeName::value).toList(),
        String.join(",", labels),
        interval == null ? MirrorRequest.DEFAULT_INTERVAL_SECONDS : interval.toSeconds());
  }
}
