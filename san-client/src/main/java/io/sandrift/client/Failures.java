package io.sandrift.client;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.ExecutionException;

/** Converts a request's failure on another thread into an exception for the waiting caller. */
final class Failures {

  private Failures() {}

  /** Returns the failure itself if it is an IOException, and wraps it in one otherwise. */
  static IOException of(ExecutionException failed) {
    Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
    if (cause instanceof ScsiException scsi) {
      return scsi;
    }
    return new IOException(Objects.requireNonNullElse(cause.getMessage(), cause.toString()), cause);
  }
}
