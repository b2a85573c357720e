package io.sandrift.server.recovery.rebuild;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.SavedCatalog;

/**
 * What a waiting server's disk says.
 *
 * @param isAhead whether it contradicts the ZooKeeper that is there now
 */
public record DiskReport(ServerId server, boolean isAhead, long counter, SavedCatalog catalog) {}
