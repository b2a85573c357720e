package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.reconcile.AdmissionMessages.Answer;
import io.sandrift.server.replication.reconcile.AdmissionMessages.Request;
import io.sandrift.volume.space.Admission;
import io.sandrift.volume.space.CopySize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which new replicas this server accepts now: a few for each disk, and only those that it
 * has room for. Primaries repeat their running transfers, so a dead primary's admissions expire.
 * Used by one thread.
 */
final class NewReplicaAdmission {

  static final long LAPSE_NANOS = Duration.ofSeconds(5).toNanos();

  /** A server that has just joined is about to get its disks, and to drain its data directory. */
  static final long SETTLING_NANOS = Duration.ofSeconds(5).toNanos();

  private record Held(List<Transfer> transfers, long since) {}

  private final Map<ServerId, Held> held = new HashMap<>();
  private int disks = -1;
  private long disksSince;

  /**
   * Answers a primary. If a partition fits on no disk, the answer gives only one disk's room, so
   * that the primary turns to another server.
   */
  Answer admit(ServerId primary, Request request, Room room, long now) {
    if (room.disks().size() != disks) {
      disks = room.disks().size();
      disksSince = now;
    }
    boolean isSettled = now - disksSince >= SETTLING_NANOS;
    held.values().removeIf(old -> now - old.since() >= LAPSE_NANOS);
    List<Transfer> own = new ArrayList<>(request.underWay());
    held.put(primary, new Held(own, now));
    BitSet admitted = new BitSet();
    for (int i = 0; i < request.wished().size(); i++) {
      Transfer wish = request.wished().get(i);
      List<Transfer> all =
          held.values().stream().flatMap(each -> each.transfers().stream()).toList();
      CopySize arriving = all.stream().map(Transfer::size).reduce(wish.size(), CopySize::plus);
      Admission limit = wish.terms() == Admission.NEED ? Admission.NEED : Admission.REBUILD;
      if (fits(arriving.bytes(), room.oneDiskBytes(limit))
          && (wish.terms() != Admission.BALANCE || (isSettled && room.isRoomy().test(arriving)))
          && wish.mayArriveBeside(all, disks)) {
        own.add(wish);
        admitted.set(i);
      }
    }
    return new Answer(
        room(request, room, Admission.NEED), room(request, room, Admission.REBUILD), admitted);
  }

  private static long room(Request request, Room room, Admission terms) {
    long oneDisk = room.oneDiskBytes(terms);
    return request.wished().stream().anyMatch(wish -> wish.bytes() > oneDisk)
        ? oneDisk
        : room.bytes(terms);
  }

  /** Without any room not even an empty partition is taken. */
  static boolean fits(long bytes, long roomBytes) {
    return roomBytes > 0 && bytes <= roomBytes;
  }
}
