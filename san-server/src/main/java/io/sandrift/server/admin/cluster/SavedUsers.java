package io.sandrift.server.admin.cluster;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.server.admin.http.User;
import io.sandrift.server.admin.http.Users;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.recovery.SavedZnode;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.zookeeper.data.Stat;

/**
 * The admin API's users, read from the catalog backup on this server's disk. This read-only list
 * authenticates requests while the catalog in ZooKeeper is outdated and awaits recovery.
 */
public final class SavedUsers implements Users {

  private final List<User> users = new ArrayList<>();

  public SavedUsers(SavedCatalog catalog) {
    for (SavedZnode znode : catalog.beneath(ZnodeTree.USERS.path())) {
      Optional.ofNullable(
              ZooKeeperUsers.decode(new ChildData(znode.path(), new Stat(), znode.data())))
          .ifPresent(users::add);
    }
  }

  @Override
  public List<User> list() {
    return List.copyOf(users);
  }

  @Override
  public boolean add(User user) {
    throw readOnly();
  }

  @Override
  public Optional<User> update(String name, UnaryOperator<User> change) {
    throw readOnly();
  }

  @Override
  public boolean remove(String name) {
    throw readOnly();
  }

  @Override
  public void onChange(Runnable listener) {}

  private static CatalogException readOnly() {
    return new UnavailableException("users can't be changed until the catalog is recovered");
  }
}
