package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorChangeRequest;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.NameConverter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift mirror set}, which changes a mirror's interval, its volumes, or how
 * long its points are kept.
 */
@Command(
    name = "set",
    description = {
      "Change a mirror's interval or volumes at the active site, or how long a site keeps its recovery points.",
      "",
      "A removed volume stays here. Its standby goes to the other site's trash once no recovery point has it."
    },
    footer = {
      "  sandrift mirror set shop --every 5m",
      "  sandrift mirror set shop --add uploads --remove log",
      "  sandrift mirror set shop --keep 7d"
    })
final class MirrorSetCommand implements Runnable {

  @Mixin private MirrorArgument mirror = new MirrorArgument();

  @Option(
      names = "--every",
      paramLabel = "TIME",
      converter = IntervalConverter.class,
      description = "How often the changes are copied, from 10s to 24h.")
  private @Nullable Duration interval;

  @Option(
      names = "--add",
      paramLabel = "VOLUME",
      split = ",",
      converter = NameConverter.class,
      description = "Mirror this volume too.")
  private List<VolumeName> added = new ArrayList<>();

  @Option(
      names = "--remove",
      paramLabel = "VOLUME",
      split = ",",
      converter = NameConverter.class,
      description = "Stop mirroring this volume.")
  private List<VolumeName> removed = new ArrayList<>();

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      converter = IntervalConverter.class,
      description =
          "How long this site keeps recovery points while it is the standby, from 1h to 60d (at first: 1d). Each site has its own time.")
  private @Nullable Duration keep;

  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    boolean changesVolumes = !added.isEmpty() || !removed.isEmpty();
    if (interval == null && !changesVolumes && keep == null) {
      throw shared.misuse("give --every, --add, --remove or --keep");
    }
    MirrorApi api = shared.api();
    MirrorChangeRequest properties =
        new MirrorChangeRequest(
            interval == null ? null : interval.toSeconds(),
            changesVolumes ? List.copyOf(changedVolumes(api.get(mirror.name()).value())) : null,
            keep == null ? null : keep.toSeconds());
    Answer<MirrorView> answer = api.set(mirror.name(), properties);
    MirrorView changed = answer.value();
    shared.printResult(
        answer,
        "Mirror '%s' copies %s every %s."
            .formatted(changed.name(), MirrorWords.volumes(changed), MirrorWords.interval(changed)),
        keep == null
            ? ""
            : "As the standby, %s keeps its recovery points for %s."
                .formatted(MirrorWords.site(changed), MirrorWords.keep(changed)),
        added.isEmpty()
            ? ""
            : "'sandrift mirror sync %s' waits until %s has the new volumes."
                .formatted(changed.name(), changed.pair()));
  }

  private Set<String> changedVolumes(MirrorView current) {
    Set<String> volumes = new LinkedHashSet<>(current.volumes());
    for (VolumeName volume : removed) {
      if (!current.volumes().contains(volume.value())) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "mirror '%s' has no volume '%s'; it has %s"
                .formatted(current.name(), volume, MirrorWords.volumes(current)));
      }
      volumes.remove(volume.value());
    }
    added.forEach(volume -> volumes.add(volume.value()));
    if (volumes.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "a mirror needs a volume; 'sandrift mirror delete %s' ends it".formatted(current.name()));
    }
    return volumes;
  }
}
