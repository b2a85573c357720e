package io.sandrift.volume.lineage;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * Stores in ZooKeeper which volumes and snapshots may have lost data. Each lineage (a volume with
 * its snapshots and clones) has its {@link LineageDamage} in {@code /sandrift/damage/<lineage id>}.
 * This is a separate znode, because older servers drop unknown fields when they rewrite a lineage's
 * znode. Safe for all threads; all methods but {@link #cached} block on ZooKeeper, and throw {@link
 * CatalogException}.
 */
public final class DamageMarks implements AutoCloseable {
  private static final int FORMAT = 1;
  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(60);

  private final CuratorFramework zookeeper;
  private final ZnodeTable<LineageDamage> table;

  public DamageMarks(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            ZnodeTree.DAMAGE.path(),
            new ZnodeTable.Format<>(
                DamageMarks::encode, DamageMarks::decode, CatalogException::ofTable));
  }

  /** Loads the copy in memory, which only {@link #cached} needs. */
  public void start() {
    table.start();
    table.awaitLoaded(LOAD_TIMEOUT);
  }

  public LineageDamage cached(VolumeId lineage) {
    return table.cached(lineage.toString()).orElse(LineageDamage.NONE);
  }

  public LineageDamage read(VolumeId lineage) {
    return table.read(lineage.toString()).orElse(LineageDamage.NONE);
  }

  /** Marks all volumes and snapshots of a lineage. Call it before the data are declared lost. */
  public void markAll(VolumeId lineage) {
    table.put(lineage.toString(), LineageDamage.ALL);
  }

  /** Sets or clears a volume's damage mark. Existing snapshots keep their state. */
  public void set(Lineage lineage, VolumeId volume, boolean isDamaged) {
    change(lineage.id(), damage -> damage.with(lineage, volume, isDamaged));
  }

  void clearIf(Precondition condition, Lineage lineage, VolumeId volume) {
    String key = lineage.id().toString();
    Znodes.retrying(
        "clear a damage mark",
        () -> {
          List<CuratorOp> operations = new ArrayList<>(condition.checks());
          operations.addAll(
              table.operations(key, ofStored(damage -> damage.with(lineage, volume, false))));
          Znodes.commit(zookeeper, operations);
          return operations;
        });
    table.refresh(key);
  }

  void change(VolumeId lineage, UnaryOperator<LineageDamage> change) {
    table.update(lineage.toString(), ofStored(change));
  }

  /** A lineage without damage has no record. */
  private static UnaryOperator<Optional<LineageDamage>> ofStored(
      UnaryOperator<LineageDamage> change) {
    return stored ->
        Optional.of(change.apply(stored.orElse(LineageDamage.NONE)))
            .filter(damage -> !damage.equals(LineageDamage.NONE));
  }

  public static String path(VolumeId lineage) {
    return ZnodeTree.DAMAGE.path() + "/" + lineage;
  }

  public static byte[] encode(LineageDamage damage) {
    return Json.stored(FORMAT, damage);
  }

  /** An unreadable record counts as damage everywhere, so that nothing wrongly appears intact. */
  private static LineageDamage decode(ChildData znode) {
    try {
      return Json.readStored(znode.getData(), FORMAT, LineageDamage.class);
    } catch (IOException | RuntimeException e) {
      return LineageDamage.ALL;
    }
  }

  /** The refusal to use a damaged volume or snapshot without consent. */
  public static LineageException refusal(Object name) {
    return new LineageException(LineageException.Reason.REFUSED, LineageDamage.refusal(name));
  }

  @Override
  public void close() {
    table.close();
  }
}
