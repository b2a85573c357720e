package io.sandrift.load.service;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.MembershipException;
import io.sandrift.load.membership.ServerId;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * Caches the reports that each machine (node) publishes in ZooKeeper through its {@code sandrift
 * monitor} process. They say which servers share a machine, and how fit each is to take clients. An
 * intake (the server that currently takes a service's new clients) uses them to prefer a successor
 * on its own machine. Thread-safe; nothing here waits for ZooKeeper.
 */
public final class NodeDirectory implements AutoCloseable {

  /** The parent znode of the nodes' reports. */
  static final String NODES = ZnodeTree.NODES.path();

  private final ZnodeTable<NodeReport> table;

  /** Each instance's node; rebuilt when a report appears or vanishes. */
  private volatile Map<ServerId, NodeReport> byInstance = Map.of();

  /**
   * @param zookeeper the caller starts it, and closes it after this object
   */
  public NodeDirectory(CuratorFramework zookeeper) {
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            NODES,
            new ZnodeTable.Format<>(
                ServiceJson::encode, NodeDirectory::decode, MembershipException::new));
    table.onChange(node -> index());
  }

  /** Begins to follow the nodes. ZooKeeper need not answer yet. */
  public void start() {
    table.start();
  }

  /** The nodes that are known now, by name. */
  public List<NodeReport> nodes() {
    return List.copyOf(table.cached().values());
  }

  /** The node that a server is an instance of; empty if no control process reports it. */
  public Optional<NodeReport> nodeOf(ServerId server) {
    return Optional.ofNullable(byInstance.get(server));
  }

  /** Stops following the nodes. May be called twice. */
  @Override
  public void close() {
    table.close();
  }

  private static NodeReport decode(ChildData znode) throws IOException {
    try {
      return ServiceJson.report(znode.getData());
    } catch (ServiceFormatException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void index() {
    Map<ServerId, NodeReport> index = new HashMap<>();
    for (NodeReport node : table.cached().values()) {
      node.instances().forEach(each -> index.putIfAbsent(each.instance(), node));
    }
    byInstance = Map.copyOf(index);
  }
}
