package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.RepositoryListing;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The backup that is chosen for one volume when all volumes of a target are restored.
 *
 * @param last the volume's last readable backup, even if it doesn't count; null for none
 * @param obstacle why it isn't restored automatically; may be empty
 * @param remark what the user should know of it; may be empty
 */
record RestoreChoice(
    BackupIndex.Entry backup, @Nullable BackupRoot last, String obstacle, String remark) {

  /**
   * One for each volume at the target. Blocks.
   *
   * @param acceptsLoss whether a backup that follows a loss of data is restored like any other
   */
  static List<RestoreChoice> all(BackupIndex index, boolean acceptsLoss) {
    RepositoryListing contents = index.contents();
    if (contents.hidden().size() > contents.hiddenVolumes().size()) {
      throw BackupException.conflict(contents.warning().orElseThrow());
    }
    List<BackupIndex.Entry> entries = index.read(index.names());
    List<BackupRoot> roots =
        entries.stream().flatMap(entry -> Stream.ofNullable(entry.root())).toList();
    Map<String, List<BackupRoot>> byVolume =
        roots.stream().collect(Collectors.groupingBy(root -> root.name().volume()));
    Map<String, List<BackupRoot>> byId =
        roots.stream().collect(Collectors.groupingBy(root -> root.name().id()));
    Map<String, BackupRoot> taken = new HashMap<>();
    byVolume.forEach(
        (volume, its) ->
            taken.put(volume, Collections.max(index.counted(its), BackupRoot.BY_DESCENT)));
    Set<String> unreadable = new HashSet<>();
    List<RestoreChoice> choices = new ArrayList<>();
    for (BackupIndex.Entry entry : entries) {
      BackupRoot root = entry.root();
      String volume = entry.name().volume();
      if (root == null && !taken.containsKey(volume) && unreadable.add(volume)) {
        choices.add(new RestoreChoice(entry, null, "none of its backups can be read", ""));
      } else if (root != null && root.equals(taken.get(volume))) {
        List<BackupRoot> its = byVolume.getOrDefault(volume, List.of());
        List<BackupRoot> group = lastGroup(its, byId);
        List<BackupRoot> chosen =
            group.stream().map(part -> taken.getOrDefault(part.name().volume(), part)).toList();
        Optional<String> apart = apart(group, chosen);
        // If a schedule's group is split by schedules, a user has removed or relabelled a volume.
        boolean isDissolved =
            Stream.concat(group.stream(), chosen.stream()).allMatch(BackupRoot::scheduled);
        String obstacle =
            obstacle(index, root)
                .or(() -> acceptsLoss ? Optional.empty() : loss(root, byId))
                .or(() -> apart.filter(any -> !isDissolved))
                .orElse("");
        choices.add(
            new RestoreChoice(
                entry,
                Collections.max(its, BackupRoot.BY_DESCENT),
                obstacle,
                Stream.of(Restores.lossWarning(root), index.skippedNewerWarning(root), apart)
                    .flatMap(Optional::stream)
                    .collect(Collectors.joining("; "))));
      }
    }
    for (String volume : contents.hiddenVolumes()) {
      choices.add(
          new RestoreChoice(
              new BackupIndex.Entry(new BackupName(volume, ""), null),
              null,
              contents.warning().orElseThrow(),
              ""));
    }
    return choices;
  }

  private static Optional<String> obstacle(BackupIndex index, BackupRoot root) {
    if (!index.last(root.name().volume()).equals(root.name())) {
      return Optional.of("the root of a newer backup is damaged");
    }
    return index.isComplete(root)
        ? Optional.empty()
        : Optional.of("its backups lack other volumes of their group");
  }

  /** If one volume of a group must go back to before a loss, the others must go back with it. */
  private static Optional<String> loss(BackupRoot root, Map<String, List<BackupRoot>> byId) {
    if (root.followsLoss()) {
      return Optional.of(Restores.lossRefusal(root));
    }
    return byId.getOrDefault(root.name().id(), List.of()).stream()
        .filter(BackupRoot::followsLoss)
        .findFirst()
        .map(
            other ->
                "it was backed up together with '%s', where %s"
                    .formatted(other.volumeName(), Restores.lossRefusal(other)));
  }

  /** The parts of a volume's last complete backup of a group; empty if it has none. */
  private static List<BackupRoot> lastGroup(
      List<BackupRoot> ofVolume, Map<String, List<BackupRoot>> byId) {
    return ofVolume.stream()
        .filter(root -> byId.getOrDefault(root.name().id(), List.of()).size() > 1)
        .filter(
            root -> byId.getOrDefault(root.name().id(), List.of()).size() >= root.group().size())
        .max(BackupRoot.BY_DESCENT)
        .map(root -> byId.getOrDefault(root.name().id(), List.of()))
        .orElse(List.of());
  }

  /** Says so if the backups that are chosen for a group's volumes are of different moments. */
  private static Optional<String> apart(List<BackupRoot> group, List<BackupRoot> chosen) {
    if (chosen.stream().map(root -> root.name().id()).distinct().count() <= 1) {
      return Optional.empty();
    }
    return Optional.of(
        "the newest backups of %s are from different moments; for their last common one, say --backup %s"
            .formatted(
                Words.listed(group.stream().map(BackupRoot::volumeName).sorted().toList()),
                group.get(0).name().id()));
  }
}
