package io.sandrift.server.recovery.rebuild;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.SavedCatalog;

/**
 * What a server submits for a recovery while ZooKeeper is empty or outdated: its saved copy of the
 * catalog (the record of volumes and where their data are), and its counter for detecting a
 * restored backup.
 *
 * @param isAhead whether it contradicts the ZooKeeper that is there now
 */
public record SavedCatalogReport(
    ServerId server, boolean isAhead, long counter, SavedCatalog catalog) {}
