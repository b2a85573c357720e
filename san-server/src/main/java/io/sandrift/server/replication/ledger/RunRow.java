package io.sandrift.server.replication.ledger;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/** The one row that tells of the server's last run: state (1 byte), a hash of the boot id (16). */
record RunRow(State state, UUID boot) {

  static final int ROW = 1;

  private static final UUID UNKNOWN_BOOT = new UUID(0, 0);

  enum State {
    RUNNING('R'),
    CLOSED_IN_ORDER('C'),
    SYNC_FAILED('F');

    private final byte code;

    State(char code) {
      this.code = (byte) code;
    }
  }

  /** A run that begins in this boot, whose id is empty if it is unknown. */
  static RunRow running(String bootId) {
    return new RunRow(
        State.RUNNING,
        bootId.isEmpty()
            ? UNKNOWN_BOOT
            : UUID.nameUUIDFromBytes(bootId.getBytes(StandardCharsets.UTF_8)));
  }

  static RunRow read(ByteBuffer row) {
    byte code = row.get();
    State state =
        Arrays.stream(State.values())
            .filter(each -> each.code == code)
            .findAny()
            .orElse(State.SYNC_FAILED);
    return new RunRow(state, new UUID(row.getLong(), row.getLong()));
  }

  /** Whether the next run finds all that this one wrote, synced or not. */
  boolean leftAllWritesTo(RunRow next) {
    return switch (state) {
      case RUNNING -> boot.equals(next.boot) && !boot.equals(UNKNOWN_BOOT);
      case CLOSED_IN_ORDER -> true;
      case SYNC_FAILED -> false;
    };
  }

  ByteBuffer content() {
    return LedgerTable.content()
        .put(state.code)
        .putLong(boot.getMostSignificantBits())
        .putLong(boot.getLeastSignificantBits());
  }
}
