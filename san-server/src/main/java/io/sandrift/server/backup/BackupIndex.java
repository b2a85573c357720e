package io.sandrift.server.backup;

import io.sandrift.load.task.Worker;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.DamageException;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.Root;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.backup.transfer.Window;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds and lists the backups at a target, without those that this cluster has deleted. Used by one
 * thread; blocks.
 */
public final class BackupIndex {

  /**
   * One backup.
   *
   * @param root null if it is damaged
   */
  public record Entry(BackupName name, @Nullable Root root) {}

  private final Repository repository;
  private final Set<BackupName> deleted;

  /** The roots read so far: one look at a target serves all of its standbys. */
  private final Map<BackupName, Optional<Entry>> known = new ConcurrentHashMap<>();

  private @Nullable List<BackupName> listed;

  BackupIndex(Repository repository, TargetLedger ledger) {
    this.repository = repository;
    this.deleted = ledger.deleted();
  }

  /** Lists the target once. */
  List<BackupName> names() {
    if (listed == null) {
      listed = repository.backups().stream().filter(name -> !deleted.contains(name)).toList();
    }
    return listed;
  }

  List<BackupName> namesOf(String volume) {
    return (listed == null ? repository.backupsOf(volume) : listed)
        .stream().filter(name -> name.volume().equals(volume) && !deleted.contains(name)).toList();
  }

  /** Reads the roots of those backups that still exist. */
  List<Entry> read(List<BackupName> names) {
    List<Entry> entries = new ArrayList<>();
    try (Worker threads = new Worker("backup-roots", Window.TASKS);
        Window window = new Window(threads, repository.roundTrip())) {
      names.forEach(
          name -> window.submit(() -> entry(name), entry -> entry.ifPresent(entries::add)));
      window.drain();
    }
    return entries;
  }

  private Optional<Entry> entry(BackupName name) {
    // Not computeIfAbsent, which would make other reads wait for this one.
    Optional<Entry> entry = known.containsKey(name) ? known.get(name) : fetch(name);
    known.put(name, entry);
    return entry;
  }

  private Optional<Entry> fetch(BackupName name) {
    try {
      return repository.listedRoot(name).map(root -> new Entry(name, root));
    } catch (DamageException e) {
      return Optional.of(new Entry(name, null));
    }
  }

  List<Root> readable(List<BackupName> names) {
    return read(names).stream().map(Entry::root).filter(Objects::nonNull).toList();
  }

  /** The newest of one volume's backups whose root can be read. */
  Optional<Root> newest(List<BackupName> ofVolume) {
    return readable(ofVolume).stream().max(Root.BY_DESCENT);
  }

  /**
   * The newest backup of each of these volumes, if it had that name then. Reads all their roots.
   */
  List<Root> newestNamed(String name, Predicate<String> volumes) {
    return readable(names().stream().filter(backup -> volumes.test(backup.volume())).toList())
        .stream()
        .collect(
            Collectors.toMap(
                root -> root.name().volume(), root -> root, BinaryOperator.maxBy(Root.BY_DESCENT)))
        .values()
        .stream()
        .filter(root -> root.volumeName().equals(name))
        .sorted(Root.BY_AGE)
        .toList();
  }

  /**
   * The newest backups of the other volumes that have this one's name. Of a volume with another
   * name it reads only one root, since a standby asks each minute.
   */
  List<Root> namesakes(Root backup) {
    Set<String> others =
        latestOfEach(id -> !id.equals(backup.name().volume())).stream()
            .filter(root -> root.volumeName().equals(backup.volumeName()))
            .map(root -> root.name().volume())
            .collect(Collectors.toSet());
    return newestNamed(backup.volumeName(), others::contains);
  }

  /**
   * Of each of these volumes, the backup with the latest date that can be read. After a wrong clock
   * that isn't the newest.
   */
  List<Root> latestOfEach(Predicate<String> volumes) {
    List<Root> latest = new ArrayList<>();
    byVolume(names())
        .forEach(
            (volume, names) -> {
              if (volumes.test(volume)) {
                names.stream()
                    .sorted(Comparator.comparing(BackupName::id).reversed())
                    .map(name -> entry(name).map(Entry::root))
                    .filter(Optional::isPresent)
                    .findFirst()
                    .ifPresent(root -> latest.add(root.orElseThrow()));
              }
            });
    latest.sort(Root.BY_AGE);
    return latest;
  }

  /**
   * The newest of a volume's backups. It may have a damaged root, so that nobody gets older data
   * without asking for them.
   */
  BackupName last(String volume) {
    List<Entry> entries = read(namesOf(volume));
    Optional<BackupName> newest =
        entries.stream()
            .map(Entry::root)
            .filter(Objects::nonNull)
            .max(Root.BY_DESCENT)
            .map(Root::name);
    return entries.stream()
        .filter(entry -> entry.root() == null)
        .map(Entry::name)
        .filter(name -> newest.isEmpty() || second(name).compareTo(second(newest.get())) >= 0)
        .max(Comparator.comparing(BackupName::id))
        .or(() -> newest)
        .orElseThrow(() -> BackupException.notFound("the backup was just deleted"));
  }

  private static String second(BackupName name) {
    return name.id().substring(0, name.id().lastIndexOf('-'));
  }

  static Map<String, List<BackupName>> byVolume(List<BackupName> names) {
    return names.stream().collect(Collectors.groupingBy(BackupName::volume));
  }
}
