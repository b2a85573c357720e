package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.reconcile.AdmissionMessages.Answer;
import io.sandrift.server.replication.reconcile.AdmissionMessages.Request;
import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.SpaceAdmission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which new replicas this server accepts now: a few for each disk, and only those for which
 * it has free space. Primaries keep reporting their running transfers, so a dead primary's
 * admissions expire. Used by one thread, except for {@link #arrivingBytes}.
 */
final class NewReplicaAdmission {

  static final long EXPIRY_NANOS = Duration.ofSeconds(5).toNanos();

  /** A server that has just joined is about to get its disks, and to drain its data directory. */
  static final long SETTLING_NANOS = Duration.ofSeconds(5).toNanos();

  /** An added disk's space is measured only now and then, so a copy shows in it this much later. */
  static final long MEASURING_NANOS = Duration.ofSeconds(2).toNanos();

  private record Ended(long bytes, long at) {}

  private record Held(List<Transfer> transfers, long since) {}

  private final Map<ServerId, Held> held = new HashMap<>();
  private final List<Ended> ended = new ArrayList<>();

  private record Arriving(long bytes, long at) {}

  private volatile Arriving lastArriving = new Arriving(0, 0);
  private int disks = -1;
  private long disksSince;

  /**
   * Answers a primary. If a partition fits on no disk, the answer gives only one disk's free space,
   * so that the primary turns to another server.
   */
  Answer admit(ServerId primary, Request request, FreeSpace room, long now) {
    if (room.disks().size() != disks) {
      disks = room.disks().size();
      disksSince = now;
    }
    boolean isSettled = now - disksSince >= SETTLING_NANOS;
    held.values().removeIf(old -> now - old.since() >= EXPIRY_NANOS);
    List<Transfer> own = new ArrayList<>(request.inFlight());
    long unmeasured = unmeasuredBytes(held.put(primary, new Held(own, now)), own, now);
    BitSet admitted = new BitSet();
    for (int i = 0; i < request.wished().size(); i++) {
      Transfer wish = request.wished().get(i);
      List<Transfer> all =
          held.values().stream().flatMap(each -> each.transfers().stream()).toList();
      CopySize arriving = all.stream().map(Transfer::size).reduce(wish.size(), CopySize::plus);
      SpaceAdmission limit =
          wish.terms() == SpaceAdmission.NEED ? SpaceAdmission.NEED : SpaceAdmission.REBUILD;
      if (fits(arriving.bytes() + unmeasured, room.oneDiskBytes(limit))
          && (wish.terms() != SpaceAdmission.BALANCE
              || (isSettled && room.isRoomy().test(arriving)))
          && wish.mayArriveBeside(all, disks)) {
        own.add(wish);
        admitted.set(i);
      }
    }
    lastArriving =
        new Arriving(
            held.values().stream().mapToLong(each -> bytesOf(each.transfers())).sum(), now);
    return new Answer(
        room(request, room, SpaceAdmission.NEED),
        room(request, room, SpaceAdmission.REBUILD),
        admitted);
  }

  /** The bytes of the replicas that are admitted or in flight. For any thread. */
  long arrivingBytes(long now) {
    Arriving last = lastArriving;
    return now - last.at() < EXPIRY_NANOS ? last.bytes() : 0;
  }

  /**
   * Notes which of a primary's transfers have ended, and returns the bytes of all that ended
   * lately. They only delay an admission: the free space in the answer doesn't subtract them, since
   * the measurement may include them already.
   */
  private long unmeasuredBytes(@Nullable Held before, List<Transfer> inFlight, long now) {
    ended.removeIf(old -> now - old.at() >= MEASURING_NANOS);
    long bytes = before == null ? 0 : bytesOf(before.transfers()) - bytesOf(inFlight);
    if (bytes > 0) {
      ended.add(new Ended(bytes, now));
    }
    return ended.stream().mapToLong(Ended::bytes).sum();
  }

  private static long bytesOf(List<Transfer> transfers) {
    return transfers.stream().mapToLong(Transfer::bytes).sum();
  }

  private static long room(Request request, FreeSpace room, SpaceAdmission terms) {
    long oneDisk = room.oneDiskBytes(terms);
    return request.wished().stream().anyMatch(wish -> wish.bytes() > oneDisk)
        ? oneDisk
        : room.bytes(terms);
  }

  /** Without any free space, not even an empty partition is taken. */
  static boolean fits(long bytes, long roomBytes) {
    return roomBytes > 0 && bytes <= roomBytes;
  }
}
