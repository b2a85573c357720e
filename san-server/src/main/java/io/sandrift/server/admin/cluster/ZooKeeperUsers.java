package io.sandrift.server.admin.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.Scope;
import io.sandrift.server.admin.http.User;
import io.sandrift.server.admin.http.Users;
import io.sandrift.volume.catalog.CatalogException;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the admin API's users in ZooKeeper, at {@code /sandrift/users/<name>}. They are also
 * cached in memory, so that tokens can be checked while ZooKeeper is unreachable.
 */
public final class ZooKeeperUsers implements Users, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ZooKeeperUsers.class);
  private static final int FORMAT = 1;

  /** Versions that don't know scopes can't read this format, and so refuse the token. */
  private static final int FORMAT_WITH_SCOPE = 2;

  /** Likewise for versions that would accept the token for ever. */
  private static final int FORMAT_WITH_EXPIRY = 3;

  /**
   * The number of users is limited, because each request's token is compared with that of every
   * user.
   */
  private static final int MAX_USERS = 1000;

  /** The znode's JSON. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private record Stored(
      String name,
      String role,
      String tokenHash,
      String created,
      String rotated,
      @Nullable Scope scope,
      @Nullable String expires,
      User.@Nullable Maker madeBy) {}

  private final ZnodeTable<User> table;

  /**
   * @param zookeeper started by the caller, and closed by it after this
   */
  public ZooKeeperUsers(CuratorFramework zookeeper) {
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            ZnodeTree.USERS.path(),
            new ZnodeTable.Format<>(
                ZooKeeperUsers::encode, ZooKeeperUsers::decode, CatalogException::ofTable));
  }

  /** Begins to follow the list. */
  public void start() {
    table.start();
  }

  @Override
  public List<User> list() {
    return List.copyOf(table.cached().values());
  }

  @Override
  public boolean add(User user) {
    if (table.cached().size() >= MAX_USERS) {
      throw new Problem(
          409, "too-many-users", "there are " + MAX_USERS + " users; delete some first");
    }
    return table.create(user.name(), user);
  }

  @Override
  public Optional<User> update(String name, UnaryOperator<User> change) {
    return table.update(name, before -> before.map(change));
  }

  @Override
  public boolean remove(String name) {
    return table.delete(name);
  }

  @Override
  public void onChange(Runnable listener) {
    table.onChange(name -> listener.run());
  }

  @Override
  public void close() {
    table.close();
  }

  private static byte[] encode(User user) {
    Instant expires = user.expires();
    return Json.stored(
        expires != null ? FORMAT_WITH_EXPIRY : user.scope() == null ? FORMAT : FORMAT_WITH_SCOPE,
        new Stored(
            user.name(),
            user.role().toString(),
            user.tokenHash(),
            user.created().toString(),
            user.rotated().toString(),
            user.scope(),
            expires == null ? null : expires.toString(),
            user.madeBy()));
  }

  /** A user whose record can't be read has no access, which is the safe side. */
  static @Nullable User decode(ChildData znode) {
    try {
      Stored stored = Json.readStored(znode.getData(), FORMAT_WITH_EXPIRY, Stored.class);
      return new User(
          stored.name(),
          Role.valueOf(stored.role().toUpperCase(Locale.ROOT)),
          Objects.requireNonNull(stored.tokenHash()),
          Instant.parse(stored.created()),
          Instant.parse(stored.rotated()),
          stored.scope(),
          stored.expires() == null ? null : Instant.parse(stored.expires()),
          stored.madeBy());
    } catch (IOException | RuntimeException e) {
      log.error("Ignoring {}: {}", znode.getPath(), e.toString());
      return null;
    }
  }
}
