package io.sandrift.server.hosting;

import io.sandrift.server.store.index.Savings;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.SnapshotName;
import java.time.Duration;
import java.util.List;

/**
 * Reports the status of volumes and snapshots at this server (whether they are online, their
 * sessions and their space), and waits for changes of that status. Safe to call from any thread.
 */
public interface ServedVolumes {

  /** Returns the volume's current status at this server. */
  Served served(VolumeId id);

  /** The session count of {@link #served}, cheap enough to query for every volume. */
  default int sessions(Volume volume) {
    return served(volume.id()).sessions();
  }

  /** The allocated bytes of {@link #served}, also cheap to query. */
  default long allocatedBytes(Volume volume) {
    return served(volume.id()).allocatedBytes();
  }

  /** The size of the extents whose written blocks {@link #served} counts. */
  default long extentBytes(VolumeId id) {
    return served(id).allocatedBytes();
  }

  /** The compressed part of what {@link #served} counts. */
  default Savings savings(VolumeId id) {
    return Savings.NONE;
  }

  /** Returns the snapshot's current status. It is online while it is published at this server. */
  Served served(SnapshotName name);

  /**
   * Waits until initiators can mount the snapshot here, or until they can't any more.
   *
   * @return false on timeout
   */
  boolean awaitPublished(SnapshotName name, boolean isPublished, Duration timeout);

  /**
   * Waits until initiators can mount the volume here as it is now.
   *
   * @return false on timeout
   */
  boolean awaitOnline(Volume volume, Duration timeout);

  /**
   * Waits until this server has forgotten the volume.
   *
   * @return false on timeout
   */
  boolean awaitGone(VolumeId id, Duration timeout);

  /**
   * @param online whether initiators can mount it here
   * @param urls where, one {@code iscsi://host:port/target/0} for each portal; empty unless online
   * @param allocatedBytes the space that the extents of its whole lineage take here; reported for a
   *     lineage's id even after its first volume is deleted
   * @param sessions the normal sessions that are logged in to it here
   * @param requests of those sessions
   */
  record Served(
      boolean online, List<String> urls, long allocatedBytes, int sessions, Requests requests) {

    /** The answer for a volume that isn't served here. */
    public static final Served NOT = new Served(false, List.of(), 0, 0, Requests.NONE);

    public Served {
      urls = List.copyOf(urls);
    }
  }

  /**
   * @param local the requests whose data were stored at their session's server
   */
  record Requests(long local, long all) {
    public static final Requests NONE = new Requests(0, 0);

    public Requests plus(Requests more) {
      return new Requests(local + more.local, all + more.all);
    }

    /** From 0 to 1; 1 if there were none. */
    public double localShare() {
      return all == 0 ? 1 : (double) local / all;
    }
  }
}
