package io.sandrift.server.admin.query;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.redundancy.ResyncReadiness;
import io.sandrift.volume.redundancy.VolumeReplicaReport;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this server passes the readiness probe: it is serving, and its replicas are in
 * sync, so that another server may be stopped. Safe for all threads that may block.
 */
public final class Readiness {

  /**
   * @param reasons why the server isn't ready; empty if it is
   * @param warnings what is wrong without making it unready
   */
  public record Verdict(List<String> reasons, List<String> warnings) {}

  private final ServerStatus status;
  private final RedundancyQuery redundancies;

  /** Guarded by this, like the time at which its check began. */
  private @Nullable Verdict last;

  private long lastBegan;

  public Readiness(ServerStatus status, RedundancyQuery redundancies) {
    this.status = status;
    this.redundancies = redundancies;
  }

  /**
   * A verdict that is no older than this call. Probes need no token, so callers that wait together
   * share one check.
   */
  public Verdict now() {
    long asked = System.nanoTime();
    synchronized (this) {
      if (last == null || lastBegan - asked <= 0) {
        long began = System.nanoTime();
        last = check();
        lastBegan = began;
      }
      return last;
    }
  }

  private Verdict check() {
    List<String> reasons = new ArrayList<>(status.obstacles());
    List<String> warnings = new ArrayList<>(status.warnings());
    if (!reasons.isEmpty()) {
      return new Verdict(reasons, warnings);
    }
    RedundancyQuery.Poll survey = redundancies.poll();
    Optional<String> staleReason = survey.staleReason();
    if (staleReason.isPresent()) {
      return new Verdict(List.of(staleReason.get()), warnings);
    }
    Set<ServerId> running = Set.copyOf(status.running());
    Set<ServerId> working =
        running.stream()
            .filter(server -> survey.faults(server, VolumeReplicaReport.Fault.DISK_FAILED) == 0)
            .collect(Collectors.toSet());
    ResyncReadiness catchingUp = new ResyncReadiness(survey.all(), running, working);
    ServerId self = status.self().id();
    int behind = catchingUp.volumesAt(self);
    if (behind > 0) {
      (catchingUp.isReady(self) ? warnings : reasons)
          .add(
              "its copies of %s are not in sync yet, so stop no other server; see 'sandrift cluster status'"
                  .formatted(Words.counted(behind, "volume")));
    }
    return new Verdict(reasons, warnings);
  }
}
