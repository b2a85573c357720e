package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.api.mirrors.PromotionRequest;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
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
      "Demote the other site first; this then fetches its last writes, and loses nothing. If that site is lost, --force opens the newest recovery point, after showing its age and asking. If its data were overwritten or deleted, add --point."
    },
    footer = {
      "  sandrift mirror promote shop",
      "  sandrift mirror promote shop --force",
      "  sandrift mirror promote shop --force --point mirror-20270104-090012-5f0c1e9a7b3d2c41",
      "  sandrift mirror promote --all --force --yes"
    })
final class MirrorPromoteCommand implements Runnable {

  /** The type of the refusal while the final recovery point is still being copied. */
  private static final String CATCHING_UP = "mirror-catching-up";

  private static final String NO_ACCESS = "no-access";

  @Mixin private MirrorSelection selection = new MirrorSelection();

  @Option(
      names = "--force",
      description =
          "Don't wait for the other site. Its writes since the last recovery point are missing here.")
  private boolean isForced;

  @Option(
      names = "--point",
      paramLabel = "NAME",
      description =
          "With --force: open this recovery point; 'sandrift mirror status MIRROR' lists them. The newer ones stay.")
  private @Nullable String point;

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
    if (point != null && (!isForced || selection.isAll())) {
      throw shared.misuse("--point needs --force, and the name of one mirror");
    }
    MirrorApi api = shared.api();
    List<MirrorView> chosen = selection.mirrors(shared, api, this::needsPromotion);
    List<String> names = chosen.stream().map(MirrorView::name).toList();
    List<MirrorView> before =
        (isForced && selection.isAll()
                ? MirrorSelection.inParallel(names, name -> api.refresh(name).value())
                : chosen)
            .stream().filter(this::needsPromotion).toList();

    before.forEach(
        mirror -> MirrorWords.warnings(mirror, NO_ACCESS, "name-taken").forEach(shared::note));
    if (isForced) {
      confirm(before);
    }
    Set<String> lackingRules =
        before.stream()
            .filter(mirror -> !MirrorWords.warnings(mirror, NO_ACCESS).isEmpty())
            .map(MirrorView::name)
            .collect(Collectors.toSet());
    selection.change(
        shared,
        names,
        name -> promote(api, name),
        mirror -> outcome(mirror, lackingRules.contains(mirror.name())),
        this::nextStep);
  }

  private static String outcome(MirrorView mirror, boolean lacksRules) {
    String opened =
        (lacksRules
                ? "Mirror '%s' is %s here, with %s. Its hosts still need access rules."
                : "Mirror '%s' is %s here, and open to hosts: %s.")
            .formatted(mirror.name(), mirror.role(), MirrorWords.volumes(mirror));
    return mirror.departed().isEmpty()
        ? opened
        : "%s These have left the mirror, and stay closed: %s; 'sandrift mirror release %s NAME' opens one."
            .formatted(
                opened,
                Words.listed(mirror.departed().stream().map(MirrorView.Departed::name).toList()),
                mirror.name());
  }

  private PromotionRequest request() {
    return new PromotionRequest(
        isForced, acceptsLoss, Optional.ofNullable(point).map(String::strip));
  }

  private boolean needsPromotion(MirrorView mirror) {
    return !mirror.role().is(MirrorRole.ACTIVE) || (isForced && mirror.hasSplitBrain());
  }

  private void confirm(List<MirrorView> mirrors) {
    List<String> risks =
        mirrors.stream()
            .flatMap(
                mirror ->
                    ForcedPromotion.risks(mirror, point == null ? null : point.strip()).stream())
            .toList();
    risks.stream().distinct().forEach(shared::note);
    if (!risks.isEmpty()) {
      consent.require(() -> "Promote by force?");
    }
  }

  private Answer<MirrorView> promote(MirrorApi api, String name) {
    if (isImpatient) {
      return api.promote(name, request());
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
  private Optional<Answer<MirrorView>> tryToPromote(MirrorApi api, String name) {
    try {
      return Optional.of(api.promote(name, request()));
    } catch (CommandFailure e) {
      if (e.getCause() instanceof AdminClient.Refused refusal
          && refusal.type().equals(CATCHING_UP)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private String nextStep(MirrorView mirror, String argument) {
    return isForced && !mirror.hasPeerRole(MirrorRole.STANDBY)
        ? "Attach the hosts. As soon as %s answers, run there: sandrift mirror demote %s"
            .formatted(mirror.pair(), argument)
        : "Attach the hosts. Their writes are mirrored to %s.".formatted(mirror.pair());
  }
}
