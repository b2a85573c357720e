package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.Consent;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift mirror adopt}, which lets a mirror use the standby site's existing
 * volumes of the same names. A mirror never overwrites a volume without it.
 */
@Command(
    name = "adopt",
    description = {
      "Use existing volumes of the same names as a mirror's standby. Run this at the standby.",
      "",
      "Each is closed to hosts and overwritten, after a snapshot named before-mirror-TIME. Only what differs is copied, so a restored backup saves most of the first copy."
    },
    footer = "  sandrift mirror adopt shop")
final class MirrorAdoptCommand implements Runnable {

  @Mixin private MirrorArgument mirror = new MirrorArgument();
  @Mixin private Consent.AtTerminal consent = new Consent.AtTerminal();
  @Mixin private WaitOption wait = new WaitOption();
  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    MirrorApi api = shared.api();
    String name = mirror.name();
    consent.require(
        () ->
            "Overwrite this site's volumes that have the names of mirror '%s' with the data of %s, after a snapshot?"
                .formatted(name, api.get(name).value().pair()));
    Answer<MirrorView> adopted = api.adopt(name);
    String begun =
        "Mirror '%s' uses the existing volumes. Their snapshots before-mirror-* keep what they held."
            .formatted(name);
    if (!wait.waits()) {
      shared.printResult(adopted, begun, WaitOption.whereToLook(name));
      return;
    }
    shared.note(begun);
    Answer<MirrorView> synced = shared.watch(api, name).untilSynced();
    shared.printResult(
        synced,
        "This site has a complete copy of mirror '%s'.".formatted(name),
        "To try the copy, run: sandrift mirror test " + name);
  }
}
