package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorList;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.api.mirrors.PairView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code sandrift mirror status}, which shows all mirrors and pairs, or one mirror. */
@Command(
    name = "status",
    aliases = "list",
    description = {
      "Show all mirrors and pairs, or one mirror with its recovery points.",
      "",
      "HERE and THERE are the roles of this site and the other. LAG is how much a failover would lose now: the standby has every write that is older. STATE is ok only if a failover would work now; otherwise it names the cause."
    },
    footer = {
      "  sandrift mirror status",
      "  sandrift mirror status shop",
      "  sandrift mirror status -o json | jq '.mirrors[] | {name, lagSeconds}'"
    })
final class MirrorStatusCommand implements Runnable {

  @Parameters(index = "0", arity = "0..1", paramLabel = "MIRROR", description = "Only this one.")
  private @Nullable String name;

  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    if (name == null) {
      showAll(shared.api().list());
    } else {
      showOne(shared.api().refresh(name));
    }
  }

  private void showOne(Answer<MirrorView> mirror) {
    shared.print(mirror, MirrorTables::one);
    if (shared.isTable()) {
      shared.section(MirrorTables.points(mirror.value()));
    }
  }

  private void showAll(Answer<MirrorList> answer) {
    MirrorList all = answer.value();
    if (!shared.isTable() || all.pairs().size() + all.mirrors().size() == 0) {
      shared.printResult(
          answer,
          "No mirrors yet, and no paired cluster.",
          "Run 'sandrift mirror token' here, and 'sandrift mirror pair' at the other site.");
      return;
    }
    if (all.mirrors().isEmpty()) {
      shared.println(
          "No mirrors yet; 'sandrift mirror create NAME VOLUME... --to %s' makes one."
              .formatted(all.pairs().size() == 1 ? all.pairs().get(0).name() : "PAIR"));
    } else {
      MirrorTables.mirrors(all.mirrors(), shared.isWide()).print(shared.out());
    }
    shared.section(MirrorTables.pairs(all.pairs()));
    List<String> remarks = remarks(all);
    if (!remarks.isEmpty()) {
      shared.println("");
      remarks.forEach(shared::println);
    }
  }

  private static List<String> remarks(MirrorList all) {
    List<String> remarks = new ArrayList<>();
    for (PairView pair : all.pairs()) {
      if (!pair.problem().isEmpty()) {
        remarks.add("Link to " + pair.name() + ": " + pair.problem());
      }
    }
    for (MirrorView mirror : all.mirrors()) {
      MirrorWords.activity(mirror).ifPresent(each -> remarks.add(mirror.name() + ": " + each));
      MirrorWords.advice(mirror).forEach(advice -> remarks.add(mirror.name() + ": " + advice));
    }
    if (all.unmirroredVolumes() > 0) {
      remarks.add(
          Words.counted(all.unmirroredVolumes(), "volume has", "volumes have") + " no mirror.");
    }
    return remarks;
  }
}
