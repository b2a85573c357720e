package io.sandrift.server.admin.sessions;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.query.DistributionCalls;
import io.sandrift.server.distribution.ClusterSessions;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.server.distribution.SessionQuery;
import io.sandrift.server.hosting.AttachedHosts;
import io.sandrift.server.hosting.Disconnects;
import io.sandrift.server.iscsi.access.Attachment;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Disconnects and fences iSCSI sessions on behalf of the admin API. The request fails with 503
 * unless the servers confirm that no write of the disconnected host can still be applied.
 */
public final class SessionTerminator {

  private final Distribution distribution;
  private final Disconnects disconnects;

  public SessionTerminator(Distribution distribution, Disconnects disconnects) {
    this.distribution = distribution;
    this.disconnects = disconnects;
  }

  /** See {@link Disconnects#syncAccessLists}. */
  public void spreadAccessLists() {
    disconnects.syncAccessLists();
  }

  /** The sessions of a volume and of its snapshots, and the servers that don't answer. */
  public ClusterSessions sessionsOf(Volume volume) {
    return DistributionCalls.answerTo(
        distribution.lists().listAll(SessionQuery.ofVolume(volume.status().target().value())));
  }

  /**
   * Returns whether its server has closed the connection.
   *
   * @throws Problem if one of its writes may still land
   */
  boolean end(SessionInfo session, String reason) {
    List<SessionInfo> closed = new ArrayList<>();
    requireCertain(
        () ->
            disconnects.end(login(session), () -> closed.addAll(close(List.of(session), reason))));
    return !closed.isEmpty();
  }

  /**
   * Returns those whose servers have closed their connections.
   *
   * @param silent the servers that haven't listed their sessions
   * @throws Problem if a write of a host that the volume's access list keeps out may still land
   */
  public List<SessionInfo> end(
      Volume volume, List<SessionInfo> sessions, List<ServerId> silent, String reason) {
    List<SessionInfo> closed = new ArrayList<>();
    List<Disconnects.Session> logins = sessions.stream().map(SessionTerminator::login).toList();
    requireCertain(
        () ->
            disconnects.end(volume, logins, silent, () -> closed.addAll(close(sessions, reason))));
    return closed;
  }

  /**
   * Fences an attachment that is marked as detaching.
   *
   * @throws Problem if one of its writes may still land
   */
  public void fence(Volume volume, Attachment attachment) {
    requireCertain(
        () -> disconnects.fence(volume, attachment),
        "sandrift attachment delete " + volume.name() + " " + attachment.host());
  }

  /**
   * See {@link Disconnects#fenceUnattached}.
   *
   * @throws Problem if one of their writes may still land
   */
  public void fenceUnattached(Volume volume, String host, Supplier<AttachedHosts.Survey> survey) {
    requireCertain(
        () -> disconnects.fenceUnattached(volume, survey),
        "sandrift attachment create " + volume.name() + " " + host);
  }

  private List<SessionInfo> close(List<SessionInfo> sessions, String reason) {
    return DistributionCalls.answerTo(distribution.end(sessions, reason));
  }

  private static void requireCertain(Supplier<SortedSet<ServerId>> ending) {
    requireCertain(ending, "sandrift access deny --disconnect");
  }

  private static void requireCertain(Supplier<SortedSet<ServerId>> ending, String repeat) {
    String cause;
    try {
      SortedSet<ServerId> missing = ending.get();
      if (missing.isEmpty()) {
        return;
      }
      cause =
          "no confirmation from "
              + missing.stream().map(ServerId::value).collect(Collectors.joining(", "));
    } catch (CatalogException e) {
      cause = String.valueOf(e.getMessage());
    }
    throw new Problem(
        503,
        "disconnect-uncertain",
        "a write of the disconnected host may still land: "
            + cause
            + ". Don't give the volume to another host yet; see 'sandrift cluster status', and"
            + " repeat '"
            + repeat
            + "' until it succeeds");
  }

  private static Disconnects.Session login(SessionInfo session) {
    return new Disconnects.Session(
        session.target(), session.client(), session.isid(), new ServerId(session.server()));
  }
}
