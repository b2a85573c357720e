package io.sandrift.server.monitoring.diagnosis;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.server.block.ReadCounts.Reads;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.net.zone.Zones;
import io.sandrift.server.store.health.RequestLatencies;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Gives a volume diagnosis read access to this server's sessions, counters and partition maps.
 * Answers from memory; safe for all threads.
 */
public interface ProfiledServer {

  ServerId self();

  /** Returns the sessions, without discovery sessions. */
  List<Session> sessions();

  /** Whether a session's host runs on this server's machine. */
  boolean isOnThisMachine(Session session);

  /** How many of a session's requests each server has been sent. */
  Map<ServerId, Long> requestsByOwner(Session session);

  /** The reads that began here since the lineage was opened. */
  Reads readsOf(VolumeId lineage);

  /** The bytes of those reads that these servers have answered. */
  long bytesFrom(Predicate<ServerId> servers, VolumeId lineage);

  Zones zones();

  Locality localityOf(VolumeId lineage);

  RequestLatencies diskTimes();

  Optional<Volume> volume(VolumeName name);

  /**
   * The user-visible name of a branch or a point of a lineage: {@code db}, or {@code db:monday}.
   */
  String nameOf(VolumeId lineage, long viewNumber);

  /** Empty while the lineage isn't placed. */
  List<PartitionState> partitionsOf(VolumeId lineage);

  /** The server's last load sample. */
  Optional<Sample> sample();

  /** The present name of the volume or snapshot that a session has mounted. */
  String volumeOf(Session session);

  PlannerFacts plannerFacts(Volume volume);
}
