package io.sandrift.server.recovery;

import io.sandrift.volume.catalog.UnavailableException;

/** A lineage can't be opened until more servers have checked ZooKeeper. */
public final class UnconfirmedCatalogException extends UnavailableException {
  UnconfirmedCatalogException(String message) {
    super(message);
  }
}
