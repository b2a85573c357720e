package io.sandrift.volume.catalog;

import io.sandrift.load.ensemble.ZnodeTable;
import java.io.IOException;

/**
 * Thrown when the volume catalog in ZooKeeper can't be read or changed. The message says why, and
 * what to do.
 *
 * <p>The subclasses distinguish an outage ({@link UnavailableException}), an unreadable record
 * ({@link DamagedCatalogException}) and a refused request ({@link CatalogRefusedException}).
 * Background work that retries later in all three cases catches this type.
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
   * Wraps the failure of a {@code ZnodeTable}, whose cause is an IOException if a znode is
   * unreadable.
   */
  public static CatalogException ofTable(String message, Exception cause) {
    if (cause instanceof ZnodeTable.TooLargeException) {
      return new CatalogRefusedException(message, cause);
    }
    return cause instanceof IOException
        ? new DamagedCatalogException(message, cause)
        : new UnavailableException(message, cause);
  }
}
