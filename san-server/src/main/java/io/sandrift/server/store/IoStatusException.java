package io.sandrift.server.store;

import io.sandrift.server.block.IoStatus;
import java.io.IOException;

/** Aborts work on a stripe unit with a given status. The cause needs no further log line. */
final class IoStatusException extends IOException {

  private final IoStatus status;

  IoStatusException(IoStatus status) {
    super(status.name());
    this.status = status;
  }

  IoStatus status() {
    return status;
  }
}
