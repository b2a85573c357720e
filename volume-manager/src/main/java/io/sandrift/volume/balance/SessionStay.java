package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.ServerReport.Mount;
import io.sandrift.volume.balance.ServerReport.VolumeLoad;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tracks where a volume's only session is, how long it has been there, how much it does, and how
 * often it has changed servers. From that it estimates how long the session will stay. Times are in
 * seconds. Used by one thread.
 */
final class SessionStay {

  static final double DAY = 24 * 3600;

  /** Primaries follow after this stay. It doubles with each change of server from the third on. */
  private static final double MIN_STAY = 4;

  private static final int FREE_CHANGES = 2;
  private static final int MAX_COUNTED_CHANGES = 11;

  /** A session that had to leave its home server gets this long to return once that is back. */
  private static final double TIME_TO_RETURN = 10 * 60;

  /** The traffic is averaged over about this time, so that a past burst soon counts no more. */
  private static final double SMOOTHING_SECONDS = 30;

  /** A small command costs as much time on the network as this many bytes. */
  private static final double MIN_COMMAND_BYTES = 64 << 10;

  private final Deque<Double> changes = new ArrayDeque<>();
  private @Nullable ServerId server;
  private @Nullable ServerId lastServer;
  private double seconds;
  private double seenAt = Double.NaN;
  private double mayReturnUntil = Double.NEGATIVE_INFINITY;
  private double readBytes;
  private double writtenBytes;
  private double iops;

  /**
   * Notes one run's report.
   *
   * @param at null if the volume is shared
   * @return whether a new stay has begun
   */
  boolean note(@Nullable ServerId at, VolumeLoad load, Mount mount, PlannerRun run) {
    // A rolling restart changes the master, which can't know why a session has left its home.
    boolean isInherited = Double.isNaN(seenAt) && run.now < PlannerRun.SETTLE_SECONDS;
    boolean isNew = !Objects.equals(at, server) || Double.isNaN(seenAt);
    double passed = isNew ? 0 : Math.min(PlannerRun.SETTLE_SECONDS, run.now - seenAt);
    seconds = isNew ? 0 : seconds + passed;
    server = at;
    seenAt = run.now;

    double weight = seconds == 0 ? 1 : Math.min(1, passed / Math.min(SMOOTHING_SECONDS, seconds));
    readBytes += weight * (load.readBytes() - readBytes);
    writtenBytes += weight * (load.writtenBytes() - writtenBytes);
    iops += weight * (load.iops() - iops);

    ServerId home = mount.homeServer();
    if (at != null) {
      // To a new master, only the home server shows where the session was before.
      ServerId before = lastServer == null ? home : lastServer;
      if (before != null && !before.equals(at)) {
        changes.addLast(run.now);
      }
      lastServer = at;
    }
    while (changes.size() > MAX_COUNTED_CHANGES
        || (!changes.isEmpty() && changes.getFirst() < run.now - DAY)) {
      changes.removeFirst();
    }
    if (home == null || home.equals(at)) {
      mayReturnUntil = Double.NEGATIVE_INFINITY;
    } else if (isInherited || run.survey.isAwayOrDraining(home)) {
      mayReturnUntil = run.now + TIME_TO_RETURN;
    }
    return isNew;
  }

  /** Null if the volume is shared. */
  @Nullable ServerId server() {
    return server;
  }

  double seconds() {
    return seconds;
  }

  double seenAt() {
    return seenAt;
  }

  double readBytes() {
    return readBytes;
  }

  double writtenBytes() {
    return writtenBytes;
  }

  double iops() {
    return iops;
  }

  /** The changes of server within the last day. */
  int changes() {
    return changes.size();
  }

  /** Whether the stay will be long enough for the primaries to follow, so many seconds from now. */
  boolean hasLastedIn(double more) {
    return seconds + more >= requiredSeconds(changes()) && seenAt + more >= mayReturnUntil;
  }

  static double requiredSeconds(int changes) {
    return Math.scalb(MIN_STAY, Math.max(0, changes - FREE_CHANGES));
  }

  /** The bytes that the session is likely to read and write during the rest of this stay. */
  double expectedBytes() {
    return bytesIn(Math.max(seconds, likelySeconds(changes())));
  }

  /** The same for its next stay, if it moved now. */
  double expectedBytesAfterAMove() {
    return bytesIn(likelySeconds(changes() + 1));
  }

  private double bytesIn(double time) {
    return time * Math.max(readBytes + writtenBytes, iops * MIN_COMMAND_BYTES);
  }

  private static double likelySeconds(int changes) {
    return DAY / Math.pow(4, changes);
  }
}
