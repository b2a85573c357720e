package io.sandrift.server.admin.snapshots;

import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.query.DistributionCalls;
import io.sandrift.server.admin.query.Snapshot;
import io.sandrift.server.distribution.ClusterSessions;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.server.distribution.SessionLists;
import io.sandrift.server.distribution.SessionQuery;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Finds the iSCSI sessions, on any server, that are logged in to a volume or snapshot, and refuses
 * a request while there are any. Safe for all threads that may block.
 */
public final class TargetSessions {

  private static final String FORCE = "repeat with --force (force=true in a request)";

  private final Function<SessionQuery, CompletableFuture<ClusterSessions>> surveys;

  public TargetSessions(SessionLists lists) {
    this.surveys = lists::listAll;
  }

  /** Counts the target's sessions on the servers that answer. */
  int count(String target) {
    return clients(survey(target), target).size();
  }

  /** Whether all servers say that the target has no session. */
  public boolean isUnused(String target) {
    try {
      ClusterSessions survey = survey(target);
      return survey.silent().isEmpty() && clients(survey, target).isEmpty();
    } catch (Problem unanswered) {
      return false;
    }
  }

  /**
   * Returns the initiator's name for each of the volume's sessions.
   *
   * @throws Problem 409 unless all servers answer
   */
  public List<String> clientsOf(Volume volume) {
    ClusterSessions survey = survey(volume.targetName());
    requireAllAnswers(survey, "volume '" + volume.name() + "'", "remove the servers that are lost");
    return clients(survey, volume.targetName());
  }

  /**
   * @throws Problem 409 unless all servers say that nobody has it mounted
   */
  void requireNone(Volume volume) {
    requireNone(volume.targetName(), "volume '" + volume.name() + "'", "volume-in-use", FORCE);
  }

  /** The same for a published snapshot. */
  void requireNone(Snapshot snapshot) {
    requireNone(snapshot, FORCE);
  }

  /** The same for a request that is overridden in another way. */
  public void requireNone(Snapshot snapshot, String override) {
    requireNone(
        snapshot.targetName(), "snapshot '" + snapshot.name() + "'", "snapshot-in-use", override);
  }

  private void requireNone(String target, String what, String type, String override) {
    ClusterSessions survey = survey(target);
    List<String> clients = clients(survey, target);
    if (!clients.isEmpty()) {
      throw new Problem(
          409,
          type,
          "%s is mounted by %s (%s); unmount it and log out there first, or %s to cut them off"
              .formatted(
                  what,
                  Words.counted(clients.size(), "session"),
                  Words.listed(Set.copyOf(clients)),
                  override));
    }
    requireAllAnswers(survey, what, override);
  }

  private static void requireAllAnswers(ClusterSessions survey, String what, String override) {
    if (!survey.silent().isEmpty()) {
      throw new Problem(
          409,
          "server-silent",
          "who has %s mounted isn't known: no answer from %s; wait, or %s"
              .formatted(what, Words.listed(survey.silent()), override));
    }
  }

  private ClusterSessions survey(String target) {
    String name = target.substring(VolumeName.TARGET_PREFIX.length());
    return DistributionCalls.answerTo(surveys.apply(SessionQuery.ofVolume(name)));
  }

  private static List<String> clients(ClusterSessions survey, String target) {
    return survey.sessions().stream()
        .filter(session -> session.target().equals(target))
        .map(SessionInfo::client)
        .toList();
  }
}
