package io.sandrift.server.mirroring;

import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.PointRules;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.mirroring.MirrorView;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Carries out requests about the recovery points that a site keeps. Safe for all threads; blocks.
 */
public final class PointCommands {
  private final Site site;
  private final MirrorRecords records;

  PointCommands(Site site, MirrorRecords records) {
    this.site = site;
    this.records = records;
  }

  MirrorView.Point keepForDrill(String name, String pointName) {
    Mirror seen = MirrorCommands.require(records.named(name), MirrorRole.STANDBY, "tested");
    AtomicReference<MirrorView.Point> chosen = new AtomicReference<>();
    // It is kept first, since the next round would delete it between two clones.
    Mirror mirror =
        records.change(
            seen,
            now -> {
              String wanted =
                  pointName.isEmpty() ? MirrorCommands.newestPoint(now).name() : pointName;
              chosen.set(
                  MirrorViews.points(now).stream()
                      .filter(point -> point.name().equals(wanted))
                      .findAny()
                      .orElseThrow(
                          () ->
                              new MirrorException(
                                  MirrorException.Reason.NOT_FOUND,
                                  "mirror '%1$s' has no such recovery point here; 'sandrift mirror status %1$s' shows all"
                                      .formatted(name))));
              return now.change(
                  draft ->
                      draft.kept =
                          PointRules.keeping(now.kept(), new MirrorView.Point(wanted, site.now())));
            });
    return Objects.requireNonNull(chosen.get());
  }
}
