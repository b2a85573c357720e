package io.sandrift.server.distribution;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.jspecify.annotations.Nullable;

/**
 * Records which servers are draining, in one znode each, so that a drain survives the server's
 * restarts. Reads never block. Changes wait for ZooKeeper, and throw {@link DistributionException}
 * if they fail.
 */
final class DrainFlags implements AutoCloseable {

  static final String DRAINING = ZnodeTree.DRAINING.path();

  /**
   * The znode's JSON. The drain began when the znode was created.
   *
   * @param emptiedMillis as {@link Drain#emptied}
   * @param removal as {@link Drain#isRemoval}; older software ignores it, and sees a drain
   * @param untilMillis as {@link Drain#maintenanceUntil}; older software ignores it too
   */
  private record Written(
      @Nullable String by,
      @Nullable Long emptiedMillis,
      boolean removal,
      @Nullable Long untilMillis) {}

  private final ZnodeTable<Drain> table;

  DrainFlags(CuratorFramework zookeeper) {
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            DRAINING,
            new ZnodeTable.Format<>(
                DrainFlags::encode, DrainFlags::decode, DistributionException::new));
  }

  /**
   * @param onChange called after each change, once {@link #find} shows it; must not block
   */
  void start(Runnable onChange) {
    onChange(onChange);
    table.start();
  }

  /** Adds a listener like that of {@link #start}, before the start. */
  void onChange(Runnable listener) {
    table.onChange(server -> listener.run());
  }

  boolean isDraining(ServerId server) {
    return find(server) != null;
  }

  /** A server's drain; null if it isn't being drained. */
  @Nullable Drain find(ServerId server) {
    return table.cached().get(server.value());
  }

  /** The servers that are draining or drained. */
  Map<ServerId, Drain> all() {
    Map<ServerId, Drain> all = new HashMap<>();
    table.cached().forEach((server, drain) -> all.put(new ServerId(server), drain));
    return all;
  }

  /** Drains a server. An existing drain keeps its original requester. */
  void set(ServerId server, String by) {
    table.update(
        server.value(), drain -> drain.or(() -> Optional.of(new Drain(Instant.now(), by, null))));
  }

  /** Drains a server for good. An existing drain becomes a removal. */
  void setRemoval(ServerId server, String by) {
    table.update(
        server.value(),
        before -> {
          Drain drain = before.orElseGet(() -> new Drain(Instant.now(), by, null));
          return Optional.of(new Drain(drain.since(), drain.by(), drain.emptied(), true, null));
        });
  }

  /**
   * Sets the time at which a drain ends, and begins the drain if there is none. Returns false, and
   * changes nothing, if the server is being removed.
   */
  boolean setMaintenance(ServerId server, Instant until, String by) {
    return table
        .update(
            server.value(),
            before -> {
              Drain drain = before.orElseGet(() -> new Drain(Instant.now(), by, null));
              return drain.isRemoval()
                  ? before
                  : Optional.of(new Drain(drain.since(), by, drain.emptied(), false, until));
            })
        .filter(Drain::isRemoval)
        .isEmpty();
  }

  /** Ends a maintenance, unless it lasts beyond that time. */
  void clearMaintenance(ServerId server, Instant latest) {
    table.update(
        server.value(),
        before ->
            before.filter(
                drain -> {
                  Instant until = drain.maintenanceUntil();
                  return until == null || until.isAfter(latest);
                }));
  }

  /** Ends a drain: the server takes sessions again. */
  void clear(ServerId server) {
    table.delete(server.value());
  }

  /**
   * Records when the last session left, unless the drain has ended.
   *
   * @param emptied null if the server has sessions again
   */
  void emptied(ServerId server, @Nullable Instant emptied) {
    table.update(
        server.value(),
        before ->
            before.map(
                drain ->
                    (drain.emptied() == null) == (emptied == null)
                        ? drain
                        : new Drain(
                            drain.since(),
                            drain.by(),
                            emptied,
                            drain.isRemoval(),
                            drain.maintenanceUntil())));
  }

  @Override
  public void close() {
    table.close();
  }

  private static byte[] encode(Drain drain) {
    return Json.bytes(
        new Written(
            drain.by(),
            millis(drain.emptied()),
            drain.isRemoval(),
            millis(drain.maintenanceUntil())));
  }

  private static @Nullable Long millis(@Nullable Instant time) {
    return time == null ? null : time.toEpochMilli();
  }

  private static @Nullable Instant time(@Nullable Long millis) {
    return millis == null ? null : Instant.ofEpochMilli(millis);
  }

  /** The flag applies regardless of its content: older versions write none. */
  private static Drain decode(ChildData znode) {
    Instant since = Instant.ofEpochMilli(znode.getStat().getCtime());
    try {
      Written written = Json.read(znode.getData(), Written.class);
      return new Drain(
          since,
          Objects.requireNonNullElse(written.by(), ""),
          time(written.emptiedMillis()),
          written.removal(),
          time(written.untilMillis()));
    } catch (IOException e) {
      return new Drain(since, "", null);
    }
  }
}
