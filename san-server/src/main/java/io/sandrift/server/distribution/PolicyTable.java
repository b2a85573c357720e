package io.sandrift.server.distribution;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.server.distribution.policy.PolicySpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the distribution policy of each type of service in a znode. All servers watch these
 * znodes, so a policy can be switched at run time. Any thread may read; {@link #set} waits for
 * ZooKeeper.
 */
final class PolicyTable implements AutoCloseable {

  static final String POLICIES = ZnodeTree.POLICIES.path();

  private static final Logger LOG = LoggerFactory.getLogger(PolicyTable.class);

  /** The znode's JSON. */
  private record Written(String policy, String link, Map<String, String> values) {}

  /** A policy, and warnings about its stored values. */
  private record Entry(ServicePolicy policy, List<String> notes) {}

  private final ZnodeTable<Entry> table;

  /**
   * @param changed called with a service whose policy has changed; must not block
   */
  PolicyTable(CuratorFramework zookeeper, Consumer<String> changed) {
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            POLICIES,
            new ZnodeTable.Format<>(
                PolicyTable::encode, PolicyTable::decode, DistributionException::new));
    table.onChange(changed);
  }

  void start() {
    table.start();
  }

  /** A service's policy; the default unless one was set. */
  ServicePolicy of(String service) {
    return table.cached(service).map(Entry::policy).orElse(ServicePolicy.DEFAULT);
  }

  /** The policies that were set, by service. */
  SortedMap<String, ServicePolicy> all() {
    SortedMap<String, ServicePolicy> all = new TreeMap<>();
    table.cached().forEach((service, entry) -> all.put(service, entry.policy()));
    return all;
  }

  /** Messages about invalid values in a service's stored policy. */
  List<String> notes(String service) {
    return table.cached(service).map(Entry::notes).orElse(List.of());
  }

  /**
   * Sets a service's policy for all servers.
   *
   * @throws DistributionException if the write to ZooKeeper fails
   */
  void set(String service, ServicePolicy policy) {
    table.put(service, new Entry(policy, List.of()));
  }

  @Override
  public void close() {
    table.close();
  }

  private static byte[] encode(Entry entry) {
    ServicePolicy policy = entry.policy();
    return Json.bytes(
        new Written(policy.spec().policy(), policy.link().word(), policy.spec().values()));
  }

  /**
   * An unreadable policy may come from a newer version; the previous policy then stays in force.
   */
  private static Entry decode(ChildData znode) throws IOException {
    Written written = Json.read(znode.getData(), Written.class);
    List<String> notes = new ArrayList<>();
    PolicySpec spec = PolicySpec.stored(written.policy(), written.values(), notes::add);
    notes.forEach(
        note -> LOG.warn("The policy at {}: {}; set the policy again", znode.getPath(), note));
    return new Entry(new ServicePolicy(spec, ClientLink.of(written.link())), List.copyOf(notes));
  }
}
