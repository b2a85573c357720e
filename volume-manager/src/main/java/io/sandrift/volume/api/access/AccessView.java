package io.sandrift.volume.api.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.MissingServer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Who may log in to a volume. It has no secrets.
 *
 * @param attachedHosts if there is any, only these hosts may log in
 * @param chapInitiators for each CHAP user that is tied to initiators, their names
 * @param mutualUser the target's own CHAP name
 * @param disconnected after a change: the sessions that it has ended
 * @param sessions after a change: the sessions that continue although the list would refuse their
 *     logins
 * @param missing servers that might serve more sessions, and gave no answer in time
 */
public record AccessView(
    String volume,
    boolean open,
    List<Rule> rules,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> attachedHosts,
    List<String> chapUsers,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, List<String>> chapInitiators,
    @Nullable String mutualUser,
    @Nullable List<Session> disconnected,
    @Nullable List<Session> sessions,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<MissingServer> missing) {

  /**
   * Allows or denies an initiator, a network, or an initiator from a network.
   *
   * @param initiator empty for any
   * @param network empty for any
   */
  public record Rule(boolean allow, String initiator, String network) {}

  /** A session whose login the list no longer allows. */
  public record Session(String id, String client, String address, String server) {}

  /** The list with the effects of its change. */
  public AccessView afterChange(
      @Nullable List<Session> ended, List<Session> remaining, List<MissingServer> silent) {
    return new AccessView(
        volume,
        open,
        rules,
        attachedHosts,
        chapUsers,
        chapInitiators,
        mutualUser,
        ended,
        remaining,
        silent);
  }
}
