package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.mirroring.MirrorView;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code sandrift mirror promote}, which opens a mirror's volumes at this site: without
 * loss after the other site was demoted, or by force at the last recovery point.
 */
@Command(
    name = "promote",
    description = {
      "Open a mirror's volumes to hosts here. The other site becomes the standby.",
      "",
      "Demote the other site first; this then fetches its last writes, and loses nothing. If that site is lost, --force opens the newest recovery point, after showing its age and asking."
    },
    footer = {
      "  sandrift mirror promote shop",
      "  sandrift mirror promote shop --force",
      "  sandrift mirror promote --all --force --yes"
    })
final class MirrorPromoteCommand implements Runnable {

  /** The type of the refusal while the final recovery point is still being copied. */
  private static final String CATCHING_UP = "mirror-catching-up";

  @Mixin private MirrorSelection selection = new MirrorSelection();

  @Option(
      names = "--force",
      description =
          "Don't wait for the other site. Its writes since the last recovery point are missing here.")
  private boolean isForced;

  @Option(
      names = "--accept-loss",
      description = "Open the recovery point even if it is marked as damaged.")
  private boolean acceptsLoss;

  @Option(
      names = "--no-wait",
      description = "Fail if the last writes don't arrive within 20 s. Their copy continues.")
  private boolean isImpatient;

  @Mixin private Consent.Always consent = new Consent.Always();
  @Mixin private MirrorMixin shared = new MirrorMixin();

  @Override
  public void run() {
    MirrorApi api = shared.api();
    List<String> names = selection.names(shared, api, this::needsPromotion);
    if (isForced) {
      confirm(MirrorSelection.inParallel(names, api::refresh));
    }
    selection.change(
        shared,
        names,
        name -> promote(api, name),
        mirror ->
            "Mirror '%s' is %s here, and open to hosts: %s."
                .formatted(mirror.name(), mirror.role(), MirrorWords.volumes(mirror)),
        this::nextStep);
  }

  private boolean needsPromotion(MirrorView mirror) {
    return mirror.role() != MirrorRole.ACTIVE
        || (isForced && mirror.state() == MirrorView.State.SPLIT);
  }

  private void confirm(List<MirrorView> mirrors) {
    List<String> risks =
        mirrors.stream()
            .filter(this::needsPromotion)
            .flatMap(mirror -> ForcedPromotion.risks(mirror).stream())
            .toList();
    risks.forEach(shared::note);
    if (!risks.isEmpty()) {
      consent.require(() -> "Promote by force?");
    }
  }

  private MirrorView promote(MirrorApi api, String name) {
    if (isImpatient) {
      return api.promote(name, isForced, acceptsLoss);
    }
    return tryToPromote(api, name)
        .orElseGet(
            () -> {
              shared.note(name + ": waiting for the last writes of the other site");
              shared
                  .watch(api, name)
                  .until(view -> view.transfer() == null && tryToPromote(api, name).isPresent());
              return api.get(name);
            });
  }

  /** Empty while the final recovery point hasn't arrived. */
  private Optional<MirrorView> tryToPromote(MirrorApi api, String name) {
    try {
      return Optional.of(api.promote(name, isForced, acceptsLoss));
    } catch (CommandFailure e) {
      if (e.getCause() instanceof AdminClient.Refused refusal
          && refusal.type().equals(CATCHING_UP)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private String nextStep(MirrorView mirror, String argument) {
    return isForced && mirror.peerRole() != MirrorRole.STANDBY
        ? "Attach the hosts. As soon as %s answers, run there: sandrift mirror demote %s"
            .formatted(mirror.pair(), argument)
        : "Attach the hosts. Their writes are mirrored to %s.".formatted(mirror.pair());
  }
}
