package io.sandrift.server.store.unit;

import io.sandrift.server.block.IoStatus;
import java.io.IOException;

/** Aborts work on a stripe unit with a given status. The cause needs no further log line. */
public final class IoStatusException extends IOException {

  private final IoStatus status;

  public IoStatusException(IoStatus status) {
    super(status.name());
    this.status = status;
  }

  public IoStatus status() {
    return status;
  }
}
