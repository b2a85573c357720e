package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.RepositoryListing;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  /** One for each volume at the target. Blocks. */
  static List<RestoreChoice> all(BackupIndex index) {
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
    Map<String, BackupName> taken = new HashMap<>();
    byVolume.forEach(
        (volume, its) ->
            taken.put(
                volume,
                index.counted(its).stream().max(BackupRoot.BY_DESCENT).orElseThrow().name()));
    List<RestoreChoice> choices = new ArrayList<>();
    for (BackupIndex.Entry entry : entries) {
      BackupRoot root = entry.root();
      String volume = entry.name().volume();
      if (root == null && taken.putIfAbsent(volume, entry.name()) == null) {
        choices.add(new RestoreChoice(entry, null, "none of its backups can be read", ""));
      } else if (root != null && root.name().equals(taken.get(volume))) {
        List<BackupRoot> its = byVolume.getOrDefault(volume, List.of());
        Optional<String> apart = apart(its, byId, taken);
        choices.add(
            new RestoreChoice(
                entry,
                Collections.max(its, BackupRoot.BY_DESCENT),
                obstacle(index, root),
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

  private static String obstacle(BackupIndex index, BackupRoot root) {
    if (!index.last(root.name().volume()).equals(root.name())) {
      return "the root of a newer backup is damaged";
    }
    return index.isComplete(root) ? "" : "its backups lack other volumes of their group";
  }

  /**
   * Returns a warning if the volumes of its last group would be restored to different points in
   * time.
   */
  private static Optional<String> apart(
      List<BackupRoot> ofVolume,
      Map<String, List<BackupRoot>> byId,
      Map<String, BackupName> taken) {
    return ofVolume.stream()
        .filter(root -> byId.getOrDefault(root.name().id(), List.of()).size() > 1)
        .filter(
            root -> byId.getOrDefault(root.name().id(), List.of()).size() >= root.group().size())
        .max(BackupRoot.BY_DESCENT)
        .map(root -> byId.getOrDefault(root.name().id(), List.of()))
        .filter(
            group ->
                group.stream()
                        .map(root -> taken.getOrDefault(root.name().volume(), root.name()).id())
                        .distinct()
                        .count()
                    > 1)
        .map(
            group ->
                "%s come back from different moments; for their last common one, say --backup %s"
                    .formatted(
                        Words.listed(group.stream().map(BackupRoot::volumeName).sorted().toList()),
                        group.get(0).name().id()));
  }
}
