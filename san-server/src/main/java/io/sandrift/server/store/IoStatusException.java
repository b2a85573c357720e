package io.sandrift.server.store;

import io.sandrift.server.block.IoStatus;
import java.io.IOException;

/** Ends work on a unit with a status whose cause needs no further line in the log. */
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
