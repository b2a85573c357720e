package io.sandrift.volume.api.sessions;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An iSCSI session.
 *
 * @param movingTo the server to which it is being moved; null if it stays
 * @param loginRefusal why the host's next login would be refused, which keeps the session from
 *     being moved; absent if it wouldn't
 * @param why the decision that brought it to its server; null if there was none
 * @param zones only where several zones are named
 * @param data how much of the volume the session's server has now; not in lists
 * @param decisions all that concern it, the newest first; not in lists
 */
public record SessionView(
    String id,
    String client,
    String isid,
    String address,
    String volume,
    String target,
    String serviceClass,
    String server,
    Instant since,
    long commands,
    long bytesRead,
    long bytesWritten,
    @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String movingTo,
    @Nullable String loginRefusal,
    @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable AssignmentView why,
    @Nullable Zones zones,
    @Nullable Data data,
    @Nullable List<AssignmentView> decisions) {

  /**
   * The zones of a session's host and server.
   *
   * @param host empty if it isn't known
   * @param server empty if the server names none
   * @param crossingShare of the bytes read, those that cross between zones, 0 to 1; estimated from
   *     where the primaries are now
   */
  public record Zones(String host, String server, double crossingShare) {}

  /**
   * How much of a volume the session's server has.
   *
   * @param primaryShare the share of the partitions of which it is the primary, 0 to 1
   * @param lackingShare the share of the partitions of which it has no copy in sync, 0 to 1
   */
  public record Data(double primaryShare, double lackingShare) {}
}
