package io.sandrift.server.mirroring.site;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.server.iscsi.access.ImportMark;
import io.sandrift.server.iscsi.access.MarkRules;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;

/**
 * Stores the mirrors at {@code /sandrift/mirrors/<id>}. A record says which volumes are closed, and
 * each change sets and removes their import marks in the same transaction. So the marks can never
 * disagree with the role, whichever server fails or pauses.
 */
public final class MirrorRecords implements AutoCloseable {

  private static final String ROOT = ZnodeTree.MIRRORS.path();
  private static final int FORMAT = 1;
  private static final String ABANDONED = "former-standby";

  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(60);

  /** A change that is ready to be committed. */
  private static final class Prepared {
    final List<CuratorOp> operations = new ArrayList<>();
    final Set<VolumeId> changedMarks = new HashSet<>();
    Optional<Mirror> result = Optional.empty();
    boolean isNeeded;
  }

  private final CuratorFramework zookeeper;
  private final Site site;
  private final ZnodeTable<Mirror> table;

  public MirrorRecords(CuratorFramework zookeeper, Site site) {
    this.zookeeper = zookeeper;
    this.site = site;
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            ROOT,
            ZnodeTable.Format.json(FORMAT, Mirror.class, CatalogException::ofTable));
  }

  public void start() {
    table.start();
    table.awaitLoaded(LOAD_TIMEOUT);
  }

  /** Doesn't block. */
  public List<Mirror> cached() {
    return List.copyOf(table.cached().values());
  }

  /** Doesn't block. */
  public Optional<Mirror> cached(String id) {
    return table.cached(id);
  }

  /** Doesn't block. */
  public List<Mirror> cachedOfPair(String pair) {
    return cached().stream().filter(mirror -> mirror.pair().equals(pair)).toList();
  }

  /** The mirror that a volume belongs to, or that it has left and is closed by. Doesn't block. */
  public Optional<Mirror> having(Volume volume) {
    return cached().stream()
        .filter(mirror -> mirror.allVolumes().anyMatch(member -> member.id().equals(volume.id())))
        .findAny();
  }

  /** The mirror that keeps a volume closed. Doesn't block. */
  public Optional<Mirror> closing(Volume volume) {
    return having(volume).filter(mirror -> mirror.closedVolumes().contains(volume.id()));
  }

  /** The total size of the volumes that this site keeps closed for a pair. Doesn't block. */
  public long standbyBytes(String pair) {
    return cachedOfPair(pair).stream()
        .flatMap(mirror -> mirror.closedVolumes().stream())
        .flatMap(id -> site.find(id).stream())
        .mapToLong(Volume::sizeBytes)
        .sum();
  }

  public Optional<Mirror> read(String id) {
    return table.read(id);
  }

  public List<Mirror> readAll() {
    return Znodes.children(zookeeper, ROOT).stream()
        .flatMap(id -> table.readIfChanged(id).stream())
        .toList();
  }

  /** The current records of a pair's mirrors. */
  public List<Mirror> readOfPair(String pair) {
    site.catchUp();
    return readAll().stream().filter(mirror -> mirror.pair().equals(pair)).toList();
  }

  /** The current record of a mirror that a user names. */
  public Mirror named(String name) {
    site.catchUp();
    Predicate<Mirror> isNamed = mirror -> mirror.name().equals(name);
    return cached().stream()
        .filter(isNamed)
        .findAny()
        .flatMap(mirror -> read(mirror.id()))
        .or(() -> readAll().stream().filter(isNamed).findAny())
        .orElseThrow(() -> missing(name));
  }

  /** The current record, after which {@link Site} is current too. */
  public Mirror current(Mirror seen) {
    site.catchUp();
    return read(seen.id()).orElseThrow(() -> missing(seen.name()));
  }

  /** The same for a mirror that another site names. It sees only its own mirrors. */
  public Mirror ofPair(String pair, String id) {
    site.catchUp();
    return read(id)
        .filter(mirror -> mirror.pair().equals(pair))
        .orElseThrow(
            () ->
                new MirrorException(MirrorException.Reason.NOT_FOUND, "the mirror doesn't exist"));
  }

  /** Adds a mirror, or returns the one that has its id. */
  public Mirror create(Mirror mirror) {
    return commit(mirror.id(), Set.of(), found -> found.or(() -> Optional.of(mirror)))
        .orElseThrow();
  }

  /**
   * @param change may throw to refuse; may be called again, even with its own result
   */
  public Mirror change(Mirror seen, UnaryOperator<Mirror> change) {
    return changeOpening(seen, Set.of(), change);
  }

  /**
   * @param complete the closed volumes that open if they leave the record; others that leave it
   *     become incomplete ones
   */
  Mirror changeOpening(Mirror seen, Set<VolumeId> complete, UnaryOperator<Mirror> change) {
    return commit(seen.id(), complete, existing(seen, change)).orElseThrow();
  }

  /** Changes a mirror, unless its role has changed since it was seen. */
  public Mirror edit(Mirror seen, Consumer<Mirror.Draft> edit) {
    return change(seen, now -> now.requireGenerationOf(seen).change(edit));
  }

  /** The operations of {@link #edit}, for the transaction that creates a volume. */
  public List<CuratorOp> editing(Mirror seen, Consumer<Mirror.Draft> edit) throws Exception {
    return prepare(
            seen.id(), Set.of(), existing(seen, now -> now.requireGenerationOf(seen).change(edit)))
        .operations;
  }

  /** Holds while the role is as it was seen, and the record passes a test. */
  public Precondition whileTrue(Mirror seen, Predicate<Mirror> test) {
    return () ->
        table.operations(
            seen.id(),
            existing(
                seen,
                now -> {
                  if (!test.test(now.requireGenerationOf(seen))) {
                    throw MirrorException.superseded(seen.name());
                  }
                  return now;
                }));
  }

  /**
   * Holds while a volume that has left its mirror is still closed, and no user has taken it over.
   */
  public Precondition whileAbandoned(Volume volume) {
    return () ->
        site.imports()
            .operations(
                volume.id(),
                found -> {
                  if (found.filter(mark -> mark.id().equals(ABANDONED)).isEmpty()) {
                    throw MirrorException.refused("volume '%s' is in use again", volume.name());
                  }
                  return found;
                });
  }

  /**
   * Deletes a mirror. If it is opening, its volumes open. Others that are closed become incomplete
   * ones, which users can open or delete.
   */
  public void delete(Mirror seen) {
    commit(
        seen.id(),
        Set.of(),
        found -> found.map(now -> now.requireGenerationOf(seen)).filter(any -> false));
  }

  private static UnaryOperator<Optional<Mirror>> existing(
      Mirror seen, UnaryOperator<Mirror> change) {
    return found -> Optional.of(change.apply(found.orElseThrow(() -> missing(seen.name()))));
  }

  private Optional<Mirror> commit(
      String id, Set<VolumeId> complete, UnaryOperator<Optional<Mirror>> change) {
    Prepared done =
        Znodes.retrying(
            "change a mirror",
            () -> {
              Prepared prepared = prepare(id, complete, change);
              if (prepared.isNeeded) {
                Znodes.commit(zookeeper, prepared.operations);
              }
              return prepared;
            });
    if (done.isNeeded) {
      table.refresh(id);
      done.changedMarks.forEach(site.imports()::refresh);
    }
    return done.result;
  }

  private Prepared prepare(
      String id, Set<VolumeId> complete, UnaryOperator<Optional<Mirror>> change) throws Exception {
    Prepared prepared = new Prepared();
    AtomicReference<Optional<Mirror>> read = new AtomicReference<>();
    prepared.operations.addAll(
        table.operations(
            id,
            found -> {
              read.set(found);
              prepared.result = change.apply(found);
              return prepared.result;
            }));
    Optional<Mirror> before = Objects.requireNonNull(read.get());
    prepared.isNeeded = !before.equals(prepared.result);
    if (prepared.result.isPresent()
        && (before.isEmpty() || !volumeIds(before).containsAll(volumeIds(prepared.result)))) {
      prepared.operations.add(requireNoOverlap(prepared.result.get()));
    }
    prepareMarks(before, complete, prepared);
    return prepared;
  }

  private void prepareMarks(Optional<Mirror> before, Set<VolumeId> complete, Prepared prepared) {
    Set<VolumeId> wereClosed = before.map(Mirror::closedVolumes).orElse(Set.of());
    Set<VolumeId> closed = prepared.result.map(Mirror::closedVolumes).orElse(Set.of());
    Set<VolumeId> opening =
        prepared.result.or(() -> before.filter(mirror -> mirror.is(MirrorRole.OPENING))).stream()
            .flatMap(mirror -> mirror.volumes().stream())
            .map(MirroredVolume::id)
            .collect(Collectors.toSet());
    // Their marks may be missing; see StandbyGuard.
    Set<VolumeId> unsaved =
        prepared.result.stream()
            .flatMap(Mirror::allVolumes)
            .filter(volume -> !volume.saveAs().isEmpty())
            .map(MirroredVolume::id)
            .collect(Collectors.toSet());
    Stream.concat(wereClosed.stream(), closed.stream())
        .distinct()
        .filter(id -> wereClosed.contains(id) != closed.contains(id) || unsaved.contains(id))
        .forEach(
            id -> {
              prepared.changedMarks.add(id);
              prepared.operations.addAll(
                  site.imports()
                      .operations(
                          id,
                          mark ->
                              closed.contains(id)
                                  ? Optional.of(
                                      closingMark(prepared.result.orElseThrow(), id, mark))
                                  : mark.filter(
                                          its -> !opening.contains(id) && !complete.contains(id))
                                      .map(MirrorRecords::abandoned)));
            });
  }

  private ImportMark closingMark(Mirror mirror, VolumeId id, Optional<ImportMark> found) {
    VolumeName name =
        site.find(id).map(Volume::name).orElseGet(() -> new VolumeName(mirror.name()));
    // Another server may have made the same change. The record's version then decides.
    MarkRules.require(
        name, found.filter(mark -> mark.kind() != ImportMark.Kind.MIRROR), MarkRules.Action.COPY);
    return new ImportMark(
        ImportMark.Kind.MIRROR.prefix(), name, "mirror '" + mirror.name() + "'", site.now(), "", 0);
  }

  /** A volume that leaves its mirror while it is closed may be half written. */
  private static ImportMark abandoned(ImportMark mark) {
    return mark.withId(ABANDONED);
  }

  /** Returns an operation that fails if another mirror has taken a name or a volume meanwhile. */
  private CuratorOp requireNoOverlap(Mirror mirror) throws Exception {
    Znodes.makeParent(zookeeper, ROOT);
    int version = zookeeper.checkExists().forPath(ROOT).getVersion();
    List<Mirror> others =
        readAll().stream().filter(other -> !other.id().equals(mirror.id())).toList();
    if (others.size() >= Mirror.MAX_MIRRORS) {
      throw MirrorException.refused(
          "this cluster has %d mirrors, which is the limit; put several volumes into one",
          Mirror.MAX_MIRRORS);
    }
    Set<VolumeId> wanted = volumeIds(Optional.of(mirror));
    for (Mirror other : others) {
      if (other.name().equals(mirror.name())) {
        throw MirrorException.refused(
            "there is another mirror '%s' already; delete one of the two, or choose another name",
            mirror.name());
      }
      Optional<Volume> shared =
          other
              .allVolumes()
              .map(MirroredVolume::id)
              .filter(wanted::contains)
              .flatMap(id -> site.find(id).stream())
              .findAny();
      if (shared.isPresent()) {
        throw MirrorException.refused(
            "volume '%s' belongs to mirror '%s', and a volume can have only one",
            shared.get().name(), other.name());
      }
    }
    return zookeeper.transactionOp().setData().withVersion(version).forPath(ROOT, new byte[0]);
  }

  private static Set<VolumeId> volumeIds(Optional<Mirror> mirror) {
    return mirror.stream()
        .flatMap(Mirror::allVolumes)
        .map(MirroredVolume::id)
        .collect(Collectors.toSet());
  }

  private static MirrorException missing(String name) {
    return new MirrorException(
        MirrorException.Reason.NOT_FOUND,
        "there is no mirror '"
            + Words.shortened(name, 80)
            + "'; 'sandrift mirror status' shows all");
  }

  @Override
  public void close() {
    table.close();
  }
}
