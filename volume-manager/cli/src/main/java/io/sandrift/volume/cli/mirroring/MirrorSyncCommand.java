package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.cli.Answer;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift mirror sync}, which copies a mirror's changes before they are due.
 */
@Command(
    name = "sync",
    description = {
      "Copy the changes now, and wait until the standby has every write from before this command.",
      "",
      "It works at either site."
    },
    footer = "  sandrift mirror sync shop")
final class MirrorSyncCommand implements Runnable {

  @Mixin private MirrorArgument mirror = new MirrorArgument();
  @Mixin private WaitOption wait = new WaitOption();
  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    MirrorApi api = shared.api();
    String name = mirror.name();
    if (!wait.waits()) {
      shared.printResult(
          api.sync(name),
          "Began to copy the changes of mirror '" + name + "'.",
          WaitOption.whereToLook(name));
      return;
    }
    Answer<MirrorView> answer = shared.watch(api, name).untilSynced();
    MirrorView synced = answer.value();
    shared.printResult(
        answer,
        "The standby of mirror '%s' has every write from before %s."
            .formatted(name, MirrorWords.time(Objects.requireNonNull(synced.syncedAt()))));
  }
}
