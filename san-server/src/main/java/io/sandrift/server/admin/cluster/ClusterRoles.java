package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.ServerId;
import java.util.List;

/** The roles that servers have besides membership. Safe for all threads. */
@FunctionalInterface
public interface ClusterRoles {

  /** The server's roles as far as this one knows, such as {@code master} or {@code intake gold}. */
  List<String> of(ServerId server);
}
