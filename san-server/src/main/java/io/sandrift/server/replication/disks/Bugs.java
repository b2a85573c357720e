package io.sandrift.server.replication.disks;

import io.sandrift.volume.catalog.CatalogException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the program's faults from the failures of disks and of ZooKeeper, which may pass. */
public final class Bugs {
  private static final Logger LOG = LoggerFactory.getLogger(Bugs.class);

  private Bugs() {}

  /** Logs a failure with its trace if it is a bug, and returns whether it is. */
  public static boolean report(String work, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    boolean mayPass =
        cause instanceof CatalogException
            || cause instanceof UncheckedIOException
            || cause instanceof RejectedExecutionException
            || !(cause instanceof RuntimeException || cause instanceof Error);
    if (!mayPass) {
      LOG.error("{} has failed; please report this fault", work, failure);
    }
    return !mayPass;
  }
}
