package io.sandrift.volume.catalog;

import java.io.IOException;

/**
 * The catalog can't be read or changed; the message says why and what to do. The cause is an outage
 * ({@link UnavailableException}), damage ({@link DamagedCatalogException}) or a {@link
 * CatalogRefusedException}. Background work that tries again later in all three cases catches this
 * type.
 */
public abstract sealed class CatalogException extends RuntimeException
    permits UnavailableException, DamagedCatalogException, CatalogRefusedException {

  CatalogException(String message) {
    super(message);
  }

  CatalogException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * The failure of a {@code ZnodeTable}, whose cause is an IOException if a znode is unreadable.
   */
  public static CatalogException ofTable(String message, Exception cause) {
    return cause instanceof IOException
        ? new DamagedCatalogException(message, cause)
        : new UnavailableException(message, cause);
  }
}
