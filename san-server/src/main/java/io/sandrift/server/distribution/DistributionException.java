package io.sandrift.server.distribution;

/** A distribution request failed, usually because ZooKeeper doesn't answer. */
public final class DistributionException extends RuntimeException {

  public DistributionException(String message, Throwable cause) {
    super(message, cause);
  }
}
