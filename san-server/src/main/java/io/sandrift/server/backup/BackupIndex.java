package io.sandrift.server.backup;

import io.sandrift.load.task.Worker;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.DamageException;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.Root;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.backup.transfer.Window;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds and lists the backups at a target, without those that this cluster has deleted. Used by one
 * thread; blocks.
 */
public final class BackupIndex {

  /** The length of the id's prefix that gives its time, to the second. */
  private static final int TIME_CHARACTERS = 15;

  /**
   * One backup.
   *
   * @param root null if it is damaged
   */
  public record Entry(BackupName name, @Nullable Root root) {}

  private final Repository repository;
  private final Set<BackupName> deleted;

  BackupIndex(Repository repository, TargetLedger ledger) {
    this.repository = repository;
    this.deleted = ledger.deleted();
  }

  List<BackupName> names() {
    return repository.backups().stream().filter(name -> !deleted.contains(name)).toList();
  }

  List<BackupName> namesOf(String volume) {
    return repository.backupsOf(volume).stream().filter(name -> !deleted.contains(name)).toList();
  }

  /** Reads the roots of those backups that still exist. */
  List<Entry> read(List<BackupName> names) {
    List<Entry> entries = new ArrayList<>();
    try (Worker threads = new Worker("backup-roots", Window.TASKS);
        Window window = new Window(threads)) {
      names.forEach(
          name -> window.submit(() -> entry(name), entry -> entry.ifPresent(entries::add)));
      window.drain();
    }
    return entries;
  }

  private Optional<Entry> entry(BackupName name) {
    try {
      return repository.root(name).map(root -> new Entry(name, root));
    } catch (DamageException e) {
      return Optional.of(new Entry(name, null));
    }
  }

  List<Root> readable(List<BackupName> names) {
    return read(names).stream().map(Entry::root).filter(Objects::nonNull).toList();
  }

  /** The newest of one volume's backups whose root can be read. */
  Optional<Root> newest(List<BackupName> ofVolume) {
    TreeMap<String, List<BackupName>> bySecond =
        ofVolume.stream()
            .collect(Collectors.groupingBy(BackupIndex::second, TreeMap::new, Collectors.toList()));
    for (List<BackupName> names : bySecond.descendingMap().values()) {
      Optional<Root> newest =
          names.stream().flatMap(name -> entry(name).map(Entry::root).stream()).max(Root.BY_AGE);
      if (newest.isPresent()) {
        return newest;
      }
    }
    return Optional.empty();
  }

  private static String second(BackupName name) {
    return name.id().substring(0, TIME_CHARACTERS);
  }

  /**
   * The backups of the volume with this id, or of the volumes whose newest backup has this name. A
   * name may have been used by several volumes in turn.
   */
  List<BackupName> ofVolume(String nameOrId) {
    List<BackupName> found = new ArrayList<>();
    byVolume(names())
        .forEach(
            (volume, names) -> {
              if (volume.equals(nameOrId)
                  || newest(names).filter(root -> root.volumeName().equals(nameOrId)).isPresent()) {
                found.addAll(names);
              }
            });
    if (found.isEmpty()) {
      throw BackupException.notFound(
          "the target has no backup of '%s'; 'sandrift backup list' shows all"
              .formatted(Words.shortened(nameOrId, 70)));
    }
    return found;
  }

  /**
   * @param id empty for the newest
   */
  BackupName find(String volume, String id) {
    if (!id.isEmpty()) {
      return read(names().stream().filter(name -> name.id().equals(id)).toList()).stream()
          .filter(
              entry ->
                  entry.name().volume().equals(volume)
                      || (entry.root() != null && entry.root().volumeName().equals(volume)))
          .map(Entry::name)
          .findAny()
          .or(() -> ofVolume(volume).stream().filter(name -> name.id().equals(id)).findAny())
          .orElseThrow(
              () ->
                  BackupException.notFound(
                      "'%s' has no backup %s".formatted(volume, Words.shortened(id, 40))));
    }
    List<BackupName> names = ofVolume(volume);
    BackupName last = Collections.max(names, Comparator.comparing(BackupName::id));
    // A damaged root is returned too, so that nobody gets older data without asking for them.
    return newest(names)
        .map(Root::name)
        .filter(name -> second(name).equals(second(last)))
        .orElse(last);
  }

  static Map<String, List<BackupName>> byVolume(List<BackupName> names) {
    return names.stream().collect(Collectors.groupingBy(BackupName::volume));
  }
}
