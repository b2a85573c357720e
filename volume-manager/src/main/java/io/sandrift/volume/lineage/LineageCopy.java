package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.MemberRecords;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * A saved copy of the metadata of a lineage (a volume with its snapshots and clones): its snapshot
 * tree and its volumes' records, with everything that is needed to restore them in ZooKeeper. It
 * can be compared with another copy, to find out whether it lacks changes. Immutable.
 */
public final class LineageCopy {
  private final StoredLineage stored;
  private final List<Volume> volumes;

  LineageCopy(StoredLineage stored, List<Volume> volumes) {
    this.stored = stored;
    this.volumes = List.copyOf(volumes);
  }

  public Lineage lineage() {
    return stored.lineage();
  }

  public List<Volume> volumes() {
    return volumes;
  }

  StoredLineage stored() {
    return stored;
  }

  /**
   * Whether the other copy has a change that this copy lacks. If each copy lacks a change of the
   * other, they have diverged. The znodes' versions can't decide this, since a restored ZooKeeper
   * reuses them.
   */
  public boolean lacksChangesOf(LineageCopy other) {
    Lineage its = other.lineage();
    long madeSince =
        Stream.concat(
                lineage().branches().stream().map(Branch::number),
                lineage().points().stream().map(SnapshotPoint::number))
            .filter(number -> number > its.number())
            .count();
    return lineage().number() < its.number()
        || lineage().made() - madeSince < its.made()
        || !endedIn(other).isEmpty()
        || (!hasLastTransactionOf(other)
            && !Collections.disjoint(stored.transactions(), other.stored.transactions()));
  }

  /**
   * Whether this copy includes the other copy's last transaction. Also false if too many
   * transactions lie between the two to tell.
   */
  public boolean hasLastTransactionOf(LineageCopy other) {
    return other.stored.transactions().stream().limit(1).allMatch(stored.transactions()::contains);
  }

  /**
   * The names of the snapshots and volumes here that the other copy knows to be deleted or rolled
   * back.
   */
  public List<String> endedIn(LineageCopy other) {
    Set<Long> ended = new HashSet<>(lineage().views().keySet());
    ended.removeAll(other.lineage().views().keySet());
    ended.removeIf(number -> number > other.lineage().number());
    return Stream.concat(
            lineage().branches().stream()
                .filter(branch -> ended.contains(branch.number()))
                .map(branch -> nameOf(branch.volume())),
            lineage().points().stream()
                .filter(point -> ended.contains(point.number()))
                .map(point -> nameOf(point.volume()) + ":" + point.name()))
        .toList();
  }

  private String nameOf(@Nullable VolumeId id) {
    return volumes.stream()
        .filter(volume -> volume.id().equals(id))
        .map(volume -> volume.name().value())
        .findAny()
        .orElse(String.valueOf(id));
  }

  /** The znodes' JSON, one a line: the lineage's, then the volumes'. */
  public String encode() {
    return Stream.concat(
            Stream.of(new String(stored.encode(), StandardCharsets.UTF_8)),
            volumes.stream().map(MemberRecords::encode))
        .collect(Collectors.joining("\n"));
  }

  /**
   * @throws CatalogException if the text is not a valid copy, or has a newer format
   */
  public static LineageCopy decode(String text) {
    byte[] lineage = text.lines().findFirst().orElse("").getBytes(StandardCharsets.UTF_8);
    return new LineageCopy(
        StoredLineage.decode(new ChildData(LineageMembers.LINEAGES, new Stat(), lineage)),
        text.lines().skip(1).map(MemberRecords::decode).toList());
  }
}
