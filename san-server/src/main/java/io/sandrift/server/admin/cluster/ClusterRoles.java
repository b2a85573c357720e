package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.ServerId;
import java.util.List;

/**
 * Looks up the special roles that a server currently holds in the cluster, such as master (it makes
 * decisions for the whole cluster) or intake (it takes a service class's new clients). Safe for all
 * threads.
 */
@FunctionalInterface
public interface ClusterRoles {

  /** The server's roles as far as this one knows, such as {@code master} or {@code intake gold}. */
  List<String> of(ServerId server);
}
