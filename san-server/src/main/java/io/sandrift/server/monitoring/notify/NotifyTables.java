package io.sandrift.server.monitoring.notify;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Outbox;
import io.sandrift.server.monitoring.notify.policy.Silence;
import io.sandrift.volume.catalog.CatalogException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the notification channels, the silences and each channel's outbox in ZooKeeper. Safe for
 * all threads; changes block.
 */
public final class NotifyTables implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NotifyTables.class);
  private static final int FORMAT = 1;

  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(30);

  /** ZooKeeper drops the connection of a client that writes 1 MB. */
  private static final int MAX_OUTBOX_BYTES = 512 << 10;

  private final ZnodeTable<Channel> channels;
  private final ZnodeTable<Silence> silences;
  private final ZnodeTable<Outbox> outboxes;

  private final InstantSource earliest;

  /**
   * @param earliest decides what is old enough to be deleted
   */
  NotifyTables(CuratorFramework zookeeper, InstantSource earliest) {
    this.earliest = earliest;
    // A channel's own field 'format' takes the place of the number.
    channels = table(zookeeper, ZnodeTree.CHANNELS, Channel.class);
    silences = table(zookeeper, ZnodeTree.SILENCES, Silence.class);
    outboxes = table(zookeeper, ZnodeTree.OUTBOXES, Outbox.class);
  }

  private static <T> ZnodeTable<T> table(
      CuratorFramework zookeeper, ZnodeTree tree, Class<T> type) {
    return ZnodeTable.beneath(
        zookeeper, tree.path(), ZnodeTable.Format.json(FORMAT, type, CatalogException::ofTable));
  }

  void start() {
    List<ZnodeTable<?>> all = List.of(channels, silences, outboxes);
    all.forEach(ZnodeTable::start);
    all.forEach(table -> table.awaitLoaded(LOAD_TIMEOUT));
  }

  public List<Channel> channels() {
    return List.copyOf(channels.cached().values());
  }

  /** Also finds a channel that another server has just added, unless ZooKeeper is unreachable. */
  public Optional<Channel> channel(String name, boolean mayAskZooKeeper) {
    if (!Channel.isName(name)) {
      return Optional.empty();
    }
    return mayAskZooKeeper ? channels.read(name) : channels.cached(name);
  }

  /** Returns false if the name is taken. */
  public boolean add(Channel channel) {
    return channels
        .update(channel.name(), before -> before.or(() -> Optional.of(channel)))
        .equals(Optional.of(channel));
  }

  public boolean removeChannel(String name) {
    boolean existed = Channel.isName(name) && channels.delete(name);
    outboxes.cached().keySet().stream()
        .filter(id -> id.startsWith(name + "."))
        .forEach(outboxes::delete);
    return existed;
  }

  /** The silences that have not ended, those that end first at the beginning. */
  public List<Silence> silences(Instant now) {
    return silences.cached().values().stream()
        .filter(silence -> silence.holdsAt(now))
        .sorted(Comparator.comparing(Silence::until))
        .toList();
  }

  /** Adds a silence, and deletes those that have ended. */
  public void add(Silence silence) {
    silences.put(silence.id(), silence);
    silences.cached().values().stream()
        .filter(each -> !each.holdsAt(earliest.instant()))
        .forEach(each -> silences.delete(each.id()));
  }

  public boolean removeSilence(String id) {
    return id.matches("[0-9a-f]{1,32}") && silences.delete(id);
  }

  Map<String, Outbox> outboxes() {
    return outboxes.cached();
  }

  /**
   * Heartbeats alone are not worth a write, so an outbox without any reported alert isn't stored.
   */
  void store(String channelId, Outbox outbox) {
    if (outbox.told().isEmpty() || outboxes.cached(channelId).equals(Optional.of(outbox))) {
      return;
    }
    outboxes.update(
        channelId,
        before -> {
          Outbox merged = before.orElse(Outbox.EMPTY).merged(outbox, earliest.millis());
          if (Json.bytes(merged).length > MAX_OUTBOX_BYTES) {
            LOG.warn(
                "The messages for channel {} are too many for ZooKeeper; the servers keep them in memory",
                channelId);
            return before;
          }
          return Optional.of(merged);
        });
  }

  @Override
  public void close() {
    List.of(channels, silences, outboxes).forEach(ZnodeTable::close);
  }
}
