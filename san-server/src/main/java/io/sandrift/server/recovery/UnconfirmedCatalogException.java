package io.sandrift.server.recovery;

import io.sandrift.volume.catalog.UnavailableException;

/**
 * Thrown when a lineage (a volume with its snapshots and clones) can't be opened until more servers
 * have confirmed that ZooKeeper wasn't restored from a backup.
 */
public final class UnconfirmedCatalogException extends UnavailableException {
  UnconfirmedCatalogException(String message) {
    super(message);
  }
}
