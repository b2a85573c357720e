package io.sandrift.server.recovery.rebuild;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.SavedCatalog;

/**
 * The saved catalog and the counter that a waiting server submits for a recovery of the catalog.
 *
 * @param isAhead whether it contradicts the ZooKeeper that is there now
 */
public record SavedCatalogReport(
    ServerId server, boolean isAhead, long counter, SavedCatalog catalog) {}
