package io.sandrift.server.distribution;

/** Thrown when a request to client distribution fails, usually because ZooKeeper doesn't answer. */
public final class DistributionException extends RuntimeException {

  public DistributionException(String message, Throwable cause) {
    super(message, cause);
  }
}
