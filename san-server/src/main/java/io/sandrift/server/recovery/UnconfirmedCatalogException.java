package io.sandrift.server.recovery;

import io.sandrift.volume.catalog.CatalogException;

/** A lineage can't be opened until more servers have checked ZooKeeper. */
public final class UnconfirmedCatalogException extends CatalogException {
  UnconfirmedCatalogException(String message) {
    super(message);
  }
}
