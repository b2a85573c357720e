package io.sandrift.server.hosting.catalog.recovery;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.catalog.SavedCatalog;

/**
 * What a waiting server's disk says.
 *
 * @param isAhead whether it contradicts the ZooKeeper that is there now
 */
public record DiskReport(ServerId server, boolean isAhead, long counter, SavedCatalog catalog) {}
