package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.catalog.LabelSelector;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the restore of all volumes of a target: decides which of them the cluster lacks, and which
 * of those can be restored without a decision by the user. Does no I/O.
 */
public final class RestorePlan {

  /** What is to be done about one volume. */
  public enum State {
    MISSING,
    RESTORING,
    SKIPPED,
    UNCLEAR
  }

  /**
   * @param detail the operation if it is being restored; else a reason or a warning, which may be
   *     empty
   */
  public record Step(BackupIndex.Entry backup, State state, String detail) {}

  /**
   * A volume of this cluster.
   *
   * @param origin the volume that it was restored from; may be empty
   * @param operation of the restore that writes it; may be empty
   */
  record Local(
      String id,
      String name,
      String origin,
      boolean isIncomplete,
      boolean isStandby,
      String operation) {}

  private static final String STANDBY = "it is a standby, closed until 'sandrift backup promote'";

  private RestorePlan() {}

  static List<Step> of(List<RestoreChoice> newest, List<Local> here, LabelSelector labels) {
    Set<String> living = here.stream().map(Local::id).collect(Collectors.toSet());
    Map<String, Local> byName =
        here.stream().collect(Collectors.toMap(Local::name, its -> its, (one, other) -> one));
    Map<String, List<BackupRoot>> namesakes =
        newest.stream()
            .flatMap(choice -> Stream.ofNullable(choice.backup().root()))
            .collect(Collectors.groupingBy(BackupRoot::volumeName));
    Map<String, BackupRoot> last =
        newest.stream()
            .flatMap(choice -> Stream.ofNullable(choice.last()))
            .collect(Collectors.toMap(root -> root.name().volume(), root -> root));
    return newest.stream()
        .filter(it -> it.backup().root() == null || labels.matches(it.backup().root().labels()))
        .map(
            choice -> {
              BackupIndex.Entry entry = choice.backup();
              BackupRoot root = entry.root();
              String id = entry.name().volume();
              if (living.contains(id)) {
                return new Step(entry, State.SKIPPED, "it exists");
              }
              if (root == null) {
                return new Step(entry, State.UNCLEAR, choice.obstacle());
              }
              List<BackupRoot> all = namesakes.getOrDefault(root.volumeName(), List.of());
              if (isReplaced(root, all, last)) {
                return new Step(entry, State.SKIPPED, "a volume restored from it took its place");
              }
              Local holder = byName.get(root.volumeName());
              if (holder != null && !holder.origin().equals(id)) {
                return unclear(entry, "another volume has its name");
              }
              if (holder != null && !holder.operation().isEmpty()) {
                return new Step(entry, State.RESTORING, holder.operation());
              }
              if (holder != null && !holder.isIncomplete()) {
                return new Step(entry, State.SKIPPED, holder.isStandby() ? STANDBY : "it exists");
              }
              if (holder == null
                  && all.stream()
                          .filter(
                              its -> !isReplaced(its, all, last) && labels.matches(its.labels()))
                          .count()
                      > 1) {
                return unclear(entry, "several volumes had this name");
              }
              return choice.obstacle().isEmpty()
                  ? new Step(entry, State.MISSING, choice.remark())
                  : unclear(entry, choice.obstacle());
            })
        .sorted(Comparator.comparing(RestorePlan::order))
        .toList();
  }

  /**
   * Whether a volume that was restored from this one has replaced it. Not if the original has the
   * later backup: it may have come back from the trash.
   */
  private static boolean isReplaced(
      BackupRoot root, List<BackupRoot> namesakes, Map<String, BackupRoot> last) {
    BackupRoot own = last.getOrDefault(root.name().volume(), root);
    return namesakes.stream()
        .map(other -> last.getOrDefault(other.name().volume(), other))
        .anyMatch(other -> other.origin().equals(root.name().volume()) && other.follows(own));
  }

  private static Step unclear(BackupIndex.Entry entry, String reason) {
    return new Step(
        entry, State.UNCLEAR, reason + "; restore it by its id, " + entry.name().volume());
  }

  private static String order(Step step) {
    BackupRoot root = step.backup().root();
    return root == null ? "~" : root.volumeName() + " " + root.name().id();
  }
}
