package io.sandrift.server.replication.ledger;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/**
 * The stored row that describes the server's last run, from which a start learns how that run
 * ended. It holds the state (1 byte), a hash of the page cache's id (16), whether that run
 * maintained the {@link CleanFlag}s (1), and whether it synced the pages of exact bitmap segments
 * (1). Earlier versions did neither.
 */
record RunRow(State state, UUID boot, boolean hasFlags, boolean syncsPages) {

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

  RunRow(State state, UUID boot) {
    this(state, boot, true, true);
  }

  /** A run that begins with this page cache, whose id is empty if it is unknown. */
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
    return new RunRow(
        state, new UUID(row.getLong(), row.getLong()), row.get() == 1, row.get() == 1);
  }

  /** Whether the next run finds all grain marks of this one, synced or not. */
  boolean leftGrainMarksTo(RunRow next) {
    return switch (state) {
      case RUNNING -> boot.equals(next.boot) && !boot.equals(UNKNOWN_BOOT);
      case CLOSED_IN_ORDER -> true;
      case SYNC_FAILED -> false;
    };
  }

  ByteBuffer content() {
    return MirroredTable.content()
        .put(state.code)
        .putLong(boot.getMostSignificantBits())
        .putLong(boot.getLeastSignificantBits())
        .put((byte) (hasFlags ? 1 : 0))
        .put((byte) (syncsPages ? 1 : 0));
  }
}
