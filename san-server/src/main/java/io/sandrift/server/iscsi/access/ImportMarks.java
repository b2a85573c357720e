package io.sandrift.server.iscsi.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.ensemble.ZnodeRequests;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Stores which volumes have an unfinished import, so that hosts can be kept away from their
 * incomplete data. Each {@link ImportMark} is at {@code /sandrift/imports/<volume id>} in
 * ZooKeeper, and logins are checked against a copy in memory. A mark outlives the command that made
 * it.
 *
 * <p>Safe for all threads; methods that ask ZooKeeper block, and throw {@link CatalogException}.
 */
public final class ImportMarks implements AutoCloseable {

  private static final String ROOT = ZnodeTree.IMPORTS.path();
  private static final int FORMAT = 1;
  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(60);

  private final ZnodeTable<ImportMark> table;

  public ImportMarks(CuratorFramework zookeeper) {
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            ROOT,
            new ZnodeTable.Format<>(
                ImportMarks::encode, ImportMarks::decode, CatalogException::ofTable));
  }

  /** Returns when all marks are in memory, so that no host slips in after a restart. */
  public void start() {
    table.start();
    table.awaitLoaded(LOAD_TIMEOUT);
  }

  /** Doesn't block. */
  public Optional<ImportMark> cached(VolumeId volume) {
    return table.cached(volume.toString());
  }

  /** Doesn't block. May include volumes that were just deleted. */
  public Map<VolumeId, ImportMark> cached() {
    Map<VolumeId, ImportMark> all = new HashMap<>();
    table.cached().forEach((key, mark) -> all.put(VolumeId.parse(key), mark));
    return all;
  }

  /** Whether the volume belongs to a mirror that isn't active here. Doesn't block. */
  public boolean isMirrorStandby(VolumeId volume) {
    return cached(volume).filter(mark -> mark.kind() == ImportMark.Kind.MIRROR).isPresent();
  }

  public Optional<ImportMark> read(VolumeId volume) {
    return table.read(volume.toString());
  }

  /**
   * @param change may be called more than once
   */
  public Optional<ImportMark> update(VolumeId volume, UnaryOperator<Optional<ImportMark>> change) {
    return table.update(volume.toString(), change);
  }

  /**
   * @throws VolumeRefusedException if its mark refuses to attach, grow, rename or delete it
   */
  public void requireManageable(Volume volume) {
    MarkRules.require(volume.name(), read(volume.id()), MarkRules.Action.MANAGE);
  }

  /** See {@link ZnodeTable#operations}. */
  public List<CuratorOp> operations(VolumeId volume, UnaryOperator<Optional<ImportMark>> change) {
    return table.operations(volume.toString(), change);
  }

  /** See {@link ZnodeTable#refresh}. */
  public void refresh(VolumeId volume) {
    table.refresh(volume.toString());
  }

  /** Reads a volume's mark from ZooKeeper without blocking. */
  static CompletableFuture<Optional<ImportMark>> fetch(
      CuratorFramework zookeeper, VolumeId volume) {
    return ZnodeRequests.send(zookeeper::getData, ROOT + "/" + volume)
        .thenApply(ZnodeRequests.expecting(Code.OK, Code.NONODE))
        .thenApply(
            read ->
                ZnodeRequests.code(read) == Code.NONODE
                    ? Optional.empty()
                    : Optional.of(decode(new ChildData(ROOT, read.getStat(), read.getData()))));
  }

  /** Removes an import's mark if its volume was rolled back to a snapshot from before it. */
  public void rolledBack(VolumeId volume, long snapshotNumber) {
    update(
        volume,
        mark -> mark.filter(its -> its.isOfStandby() || its.lineageNumber() < snapshotNumber));
  }

  private static byte[] encode(ImportMark mark) {
    return Json.bytes(
        Json.MAPPER
            .createObjectNode()
            .put("format", FORMAT)
            .put("id", mark.id())
            .put("volume", mark.volume().value())
            .put("source", mark.source())
            .put("began", mark.began().toString())
            .put("initiator", mark.initiator())
            .put("lineageNumber", mark.lineageNumber()));
  }

  /**
   * Accepts any format version, and even a damaged record: ignoring a mark would open its volume to
   * hosts.
   */
  private static ImportMark decode(ChildData znode) {
    try {
      return decode(Json.MAPPER.readTree(znode.getData()));
    } catch (IOException | RuntimeException e) {
      return new ImportMark(
          "damaged", new VolumeName("unknown"), "an unreadable record", Instant.EPOCH, "", 0);
    }
  }

  private static ImportMark decode(JsonNode mark) {
    return new ImportMark(
        mark.required("id").asText(),
        new VolumeName(mark.required("volume").asText()),
        mark.path("source").asText(),
        Instant.parse(mark.required("began").asText()),
        mark.path("initiator").asText(),
        mark.path("lineageNumber").asLong());
  }

  @Override
  public void close() {
    table.close();
  }
}
