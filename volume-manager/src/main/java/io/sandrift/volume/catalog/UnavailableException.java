package io.sandrift.volume.catalog;

/**
 * Thrown when ZooKeeper, a server or a volume is temporarily unreachable. The request may be
 * retried.
 */
public non-sealed class UnavailableException extends CatalogException {

  public UnavailableException(String message) {
    super(message);
  }

  public UnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}
