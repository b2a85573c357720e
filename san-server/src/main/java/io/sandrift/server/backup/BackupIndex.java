package io.sandrift.server.backup;

import io.sandrift.load.task.Worker;
import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.KnownVolumes;
import io.sandrift.volume.backup.format.RelatedBackups;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.RepositoryListing;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.backup.transfer.RequestWindow;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cached view of the backups at one target, which lists them and finds a volume's newest. It
 * leaves out backups that this cluster has deleted, but whose objects garbage collection hasn't
 * removed yet. Used by one thread; blocks.
 */
public final class BackupIndex {

  /**
   * One backup.
   *
   * @param root null if it is damaged
   * @param lockedUntil the epoch if it has no lock
   */
  public record Entry(BackupName name, @Nullable BackupRoot root, Instant lockedUntil) {
    public Entry(BackupName name, @Nullable BackupRoot root) {
      this(name, root, Instant.EPOCH);
    }
  }

  private static final int MAX_NAMESAKES = 100;

  private final Repository repository;
  private final Set<BackupName> deleted;

  /** The roots read so far: one poll of a target serves all of its standbys. */
  private final Map<BackupName, Optional<Entry>> known = new ConcurrentHashMap<>();

  private @Nullable RepositoryListing listed;
  private Map<String, List<BackupName>> listedByVolume = Map.of();

  BackupIndex(Repository repository, TargetLedger ledger) {
    this.repository = repository;
    this.deleted = ledger.deleted();
  }

  /** Lists the target once. */
  RepositoryListing contents() {
    if (listed == null) {
      RepositoryListing all = repository.contents();
      listed = new RepositoryListing(undeleted(all.backups()), all.hidden());
      listedByVolume = byVolume(listed.backups());
    }
    return listed;
  }

  List<BackupName> names() {
    return contents().backups();
  }

  List<BackupName> namesOf(String volume) {
    return listed == null
        ? undeleted(repository.backupsOf(volume))
        : listedByVolume.getOrDefault(volume, List.of());
  }

  private List<BackupName> undeleted(List<BackupName> names) {
    return names.stream().filter(name -> !deleted.contains(name)).toList();
  }

  /**
   * The names that backups with this id would have in the folders that lists don't show.
   *
   * @param meant a volume's name, or an id that no list may show
   */
  List<BackupName> hiddenWith(String id, String meant) {
    if (contents().hidden().isEmpty() || !id.matches("[0-9a-f-]{24}")) {
      return List.of();
    }
    return undeleted(
        Stream.concat(contents().hiddenVolumes().stream(), Stream.of(meant))
            .filter(volume -> volume.matches("[0-9a-f-]{36}"))
            .distinct()
            .map(volume -> new BackupName(volume, id))
            .toList());
  }

  /**
   * Whether the target has the backups of all volumes that were backed up together with this one,
   * and still belong with it. It never has for a group that was too large for one job.
   */
  boolean isComplete(BackupRoot backup) {
    return backup.group().size() <= Backups.MAX_VOLUMES_AT_ONCE
        && backup.group().stream()
            .allMatch(
                other ->
                    other.equals(backup.name())
                        || Collections.binarySearch(
                                namesOf(other.volume()),
                                other,
                                Comparator.comparing(BackupName::id))
                            >= 0
                        || hasContinuedWithout(other.volume(), backup));
  }

  /**
   * Whether a schedule has since backed up a volume without this backup's, such as a guest's
   * remaining disk. That volume's older backups then expire, while the other's all stay.
   */
  private boolean hasContinuedWithout(String volume, BackupRoot backup) {
    return backup.scheduled()
        && latest(namesOf(volume))
            .filter(last -> last.scheduled() && last.name().id().compareTo(backup.name().id()) > 0)
            .filter(
                last ->
                    last.group().stream()
                        .noneMatch(part -> part.volume().equals(backup.name().volume())))
            .isPresent();
  }

  /** Of one volume's backups, those whose groups are complete; all if none is. */
  List<BackupRoot> counted(List<BackupRoot> ofVolume) {
    List<BackupRoot> complete = ofVolume.stream().filter(this::isComplete).toList();
    return complete.isEmpty() ? ofVolume : complete;
  }

  /** Says why a volume's last backup isn't the one that counts as its newest. */
  Optional<String> skippedNewerWarning(BackupRoot taken) {
    return newest(namesOf(taken.name().volume()))
        .filter(last -> !last.name().equals(taken.name()))
        .map(
            last ->
                "the later backup %s lacks other volumes of its group; to take it all the same, say --backup"
                    .formatted(last.name().id()));
  }

  /**
   * Builds the record of related backups for a volume's new backup. It searches the target for
   * other volumes of the same name only if the previous backup hasn't done so under that name,
   * since a volume that gets the name later does its own search.
   *
   * @param group the ids of the volumes that belong together, with this backup's
   */
  RelatedBackups relatives(
      List<String> group,
      BackupName backup,
      String name,
      @Nullable BackupRoot previous,
      String origin) {
    RelatedBackups known =
        previous == null || !previous.volumeName().equals(name) ? null : previous.relatives();
    Stream<String> others =
        known == null
            ? Stream.concat(Stream.of(origin), named(name, backup.volume()).stream())
            : known.namesakes().keySet().stream();
    Map<String, Long> namesakes = new HashMap<>();
    others
        .filter(id -> !id.isEmpty())
        .limit(MAX_NAMESAKES)
        .forEach(id -> newest(namesOf(id)).ifPresent(its -> namesakes.put(id, its.sequence())));
    return new RelatedBackups(
        group.size() == 1 ? List.of() : group,
        namesakes,
        RelatedBackups.suffixesOf(namesOf(backup.volume())));
  }

  /** Reads the roots of those backups that still exist. */
  List<Entry> read(List<BackupName> names) {
    if (known.keySet().containsAll(names)) {
      return names.stream().flatMap(name -> entry(name).stream()).toList();
    }
    return inParallel(names, this::entry);
  }

  private <T, R> List<R> inParallel(List<T> items, Function<T, Optional<R>> read) {
    List<R> results = new ArrayList<>();
    try (Worker threads = new Worker("backup-roots", RequestWindow.MAX_TASKS);
        RequestWindow window = new RequestWindow(threads, repository.roundTrip())) {
      items.forEach(
          item -> window.submit(() -> read.apply(item), found -> found.ifPresent(results::add)));
      window.drain();
    }
    return results;
  }

  private Optional<Entry> entry(BackupName name) {
    // Not computeIfAbsent, which would make other reads wait for this one.
    Optional<Entry> entry = known.containsKey(name) ? known.get(name) : fetch(name);
    known.put(name, entry);
    return entry;
  }

  private Optional<Entry> fetch(BackupName name) {
    try {
      return repository
          .listedRoot(name)
          .map(root -> new Entry(name, root, repository.lockedUntil(name)));
    } catch (BackupDamageException e) {
      return Optional.of(new Entry(name, null));
    }
  }

  /** Reads a root from the target itself, and throws if it is damaged. */
  Optional<BackupRoot> root(BackupName name) {
    return repository.root(name);
  }

  List<BackupRoot> readable(List<BackupName> names) {
    return read(names).stream().map(Entry::root).filter(Objects::nonNull).toList();
  }

  /** The newest of one volume's backups whose root can be read. */
  Optional<BackupRoot> newest(List<BackupName> ofVolume) {
    return readable(ofVolume).stream().max(BackupRoot.BY_DESCENT);
  }

  /**
   * The newest backup of each of these volumes, if it had that name then. Reads all their roots.
   */
  List<BackupRoot> newestNamed(String name, Predicate<String> volumes) {
    return readable(names().stream().filter(backup -> volumes.test(backup.volume())).toList())
        .stream()
        .collect(
            Collectors.toMap(
                root -> root.name().volume(),
                root -> root,
                BinaryOperator.maxBy(BackupRoot.BY_DESCENT)))
        .values()
        .stream()
        .filter(root -> root.volumeName().equals(name))
        .sorted(Comparator.comparing(root -> root.name().volume()))
        .toList();
  }

  /** The newest backups of the other volumes that have this one's name. */
  List<BackupRoot> namesakes(BackupRoot backup) {
    return newestNamed(
        backup.volumeName(), named(backup.volumeName(), backup.name().volume())::contains);
  }

  private Set<String> named(String name, String except) {
    return latestOfEach(id -> !id.equals(except), its -> its.name().equals(name)).stream()
        .map(root -> root.name().volume())
        .collect(Collectors.toSet());
  }

  /**
   * Returns for each of these volumes the readable backup with the highest id, if that is wanted.
   * If a clock was wrong, that may not be the newest. A standby asks each minute, and a target may
   * have the backups of many deleted volumes, so a root that isn't wanted is read only the first
   * time.
   */
  List<BackupRoot> latestOfEach(
      Predicate<String> volumes, Predicate<KnownVolumes.Identity> wanted) {
    contents();
    KnownVolumes memory = repository.knownVolumes();
    memory.retain(listedByVolume.keySet());
    List<List<BackupName>> candidates =
        listedByVolume.values().stream()
            .filter(names -> volumes.test(names.get(0).volume()))
            .filter(
                names ->
                    memory.identity(names.get(names.size() - 1)).map(wanted::test).orElse(true))
            .toList();
    List<BackupRoot> latest = inParallel(candidates, this::latest);
    latest.forEach(memory::remember);
    return latest.stream().filter(root -> wanted.test(KnownVolumes.Identity.of(root))).toList();
  }

  /** Of one volume's backups, which are sorted by id. */
  private Optional<BackupRoot> latest(List<BackupName> names) {
    Optional<BackupRoot> root = Optional.empty();
    for (int i = names.size() - 1; i >= 0 && root.isEmpty(); i--) {
      root = entry(names.get(i)).map(Entry::root);
    }
    return root;
  }

  /**
   * The newest of a volume's backups that {@linkplain #counted count}. It may have a damaged root,
   * so that nobody gets older data without asking for them.
   */
  BackupName last(String volume) {
    List<BackupName> names = namesOf(volume);
    List<Entry> entries = read(names);
    Optional<BackupRoot> newest =
        counted(entries.stream().map(Entry::root).filter(Objects::nonNull).toList()).stream()
            .max(BackupRoot.BY_DESCENT);
    return entries.stream()
        .filter(entry -> entry.root() == null)
        .map(Entry::name)
        .filter(name -> newest.isEmpty() || !isOlder(name, newest.get(), names))
        .max(Comparator.comparing(BackupName::id))
        .or(() -> newest.map(BackupRoot::name))
        .orElseThrow(() -> BackupException.notFound("the backup was just deleted"));
  }

  /**
   * A root from an earlier version doesn't list its predecessors, so the timestamps in the ids are
   * compared then.
   */
  private static boolean isOlder(BackupName damaged, BackupRoot readable, List<BackupName> all) {
    RelatedBackups relatives = readable.relatives();
    return relatives == null
        ? second(damaged).compareTo(second(readable.name())) < 0
        : relatives.cameAfter(damaged, all);
  }

  private static String second(BackupName name) {
    return name.id().substring(0, name.id().lastIndexOf('-'));
  }

  static Map<String, List<BackupName>> byVolume(List<BackupName> names) {
    return names.stream().collect(Collectors.groupingBy(BackupName::volume));
  }
}
