package io.sandrift.volume.catalog;

/** An outage: ZooKeeper, a server or a volume doesn't answer now. The request may be repeated. */
public non-sealed class UnavailableException extends CatalogException {

  public UnavailableException(String message) {
    super(message);
  }

  public UnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}
