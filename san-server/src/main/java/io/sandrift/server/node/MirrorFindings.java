package io.sandrift.server.node;

import io.sandrift.server.mirroring.MirrorViews;
import io.sandrift.server.mirroring.state.Cause;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Says which problems of mirrors raise which alert. */
enum MirrorFindings {
  BEHIND(
      AlertType.MIRROR_BEHIND,
      "mirrors have fallen behind",
      Cause.OUTDATED,
      Cause.STOPPED,
      Cause.LAGGING),
  SPLIT(AlertType.MIRROR_SPLIT, "mirrors have a split brain", Cause.SPLIT),
  /**
   * Only at a standby. An active site's hosts keep working, and the growing lag raises a warning.
   */
  UNREACHABLE(
      AlertType.MIRROR_UNREACHABLE, "the active site of mirrors doesn't answer", Cause.UNREACHABLE),
  SOURCE_LOST(
      AlertType.MIRROR_SOURCE_LOST,
      "the source of mirrors may have lost data",
      Cause.ENDED,
      Cause.DEPLETED,
      Cause.REWOUND),
  NOT_READY(
      AlertType.MIRROR_NOT_READY,
      "a failover of mirrors wouldn't work",
      Cause.EMPTY,
      Cause.INCOMPLETE,
      Cause.UNAVAILABLE,
      Cause.NAME_TAKEN,
      Cause.NO_ACCESS);

  private final AlertType type;
  private final String words;

  @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
  private final Set<Cause> causes;

  MirrorFindings(AlertType type, String words, Cause... causes) {
    this.type = type;
    this.words = words;
    this.causes = Set.of(causes);
  }

  static List<Finding> of(List<MirrorViews.Summary> mirrors) {
    return Stream.of(values()).flatMap(each -> each.among(mirrors).stream()).toList();
  }

  private Optional<Finding> among(List<MirrorViews.Summary> all) {
    List<MirrorViews.Summary> mirrors =
        all.stream()
            .filter(mirror -> this != UNREACHABLE || mirror.role() == MirrorRole.STANDBY)
            .filter(mirror -> mirror.diagnosis().problem(causes).isPresent())
            .toList();
    return mirrors.stream()
        .findFirst()
        .flatMap(first -> first.diagnosis().problem(causes))
        .map(
            problem ->
                new Finding(
                    type,
                    "%s: %s (%s); see 'sandrift mirror status'"
                        .formatted(
                            words,
                            Words.listed(mirrors.stream().map(MirrorViews.Summary::name).toList()),
                            problem.advice()),
                    mirrors.stream().flatMap(mirror -> mirror.volumes().stream()).toList()));
  }
}
