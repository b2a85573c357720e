package io.sandrift.server.iscsi.qos;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.json.NewerFormatException;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Limits;
import io.sandrift.volume.catalog.Volume;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the QoS limits of service classes, which apply to volumes that don't set their own. They
 * are at {@code /sandrift/limits/<class>} in ZooKeeper, and a copy in memory applies while
 * ZooKeeper is unreachable. Safe for all threads.
 */
public final class ClassLimits implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClassLimits.class);
  private static final int FORMAT = 1;

  /** The fields stay beside the limits, so that a change keeps those of a newer version. */
  private record Stored(Limits limits, ObjectNode fields) {}

  private final ZnodeTable<Stored> table;

  public ClassLimits(CuratorFramework zookeeper) {
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            ZnodeTree.LIMITS.path(),
            new ZnodeTable.Format<>(
                stored -> Json.stored(FORMAT, stored.fields()),
                ClassLimits::decode,
                CatalogException::ofTable));
  }

  /**
   * @param onChange told after each change; must not block
   */
  public void start(Runnable onChange) {
    table.onChange(serviceClass -> onChange.run());
    table.start();
  }

  /** A class's limits, from memory. */
  public Limits of(String serviceClass) {
    return table.cached(serviceClass).map(Stored::limits).orElse(Limits.NONE);
  }

  /** A volume's effective limits: its own, completed by its class's. From memory. */
  public Limits inForce(Volume volume) {
    return volume.live().limits().orElse(of(volume.fixed().serviceClass()));
  }

  /** The classes that have limits, sorted. */
  public List<String> names() {
    return table.cached().keySet().stream().filter(name -> !of(name).equals(Limits.NONE)).toList();
  }

  /**
   * Changes some fields of a class's limits, by compare-and-set. Blocks on ZooKeeper.
   *
   * @throws IllegalArgumentException if the result is not allowed
   * @throws CatalogException if ZooKeeper doesn't take it
   */
  public Limits change(String serviceClass, ObjectNode changes) {
    return table
        .update(
            serviceClass,
            before -> {
              ObjectNode fields = Json.MAPPER.createObjectNode();
              before.ifPresent(stored -> fields.setAll(stored.fields()));
              Limits limits = Limits.read(fields.setAll(changes));
              return Optional.of(new Stored(limits, fields.setAll(limits.json())));
            })
        .orElseThrow()
        .limits();
  }

  @Override
  public void close() {
    table.close();
  }

  /** A damaged record counts as absent, so that it can be set anew. */
  private static @Nullable Stored decode(ChildData znode) throws NewerFormatException {
    try {
      ObjectNode fields = Json.readStored(znode.getData(), FORMAT, ObjectNode.class);
      return new Stored(Limits.read(fields), fields);
    } catch (NewerFormatException e) {
      throw e;
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn(
          "{} is damaged; set it again with 'sandrift volume limit --service-class'",
          znode.getPath());
      return null;
    }
  }
}
