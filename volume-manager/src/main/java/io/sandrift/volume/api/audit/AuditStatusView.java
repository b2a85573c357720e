package io.sandrift.volume.api.audit;

import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.OpenEnum;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * How far the running servers have copied and forwarded their audit logs.
 *
 * @param copyEnabled whether each log is to have a second copy
 * @param missing servers that gave no answer in time
 */
public record AuditStatusView(
    boolean copyEnabled, List<Server> servers, List<MissingServer> missing) {

  /**
   * @param maxBytes the space for its changes
   * @param copy its name is the server that keeps the copy; null if copying is off
   */
  public record Server(
      String server, long maxBytes, @Nullable Progress copy, List<Progress> channels) {}

  /**
   * How far one server has sent its log to one destination.
   *
   * @param name the channel, or the server that keeps the copy; empty if none can
   * @param waiting the entries that were not sent yet, as of the latest attempt
   * @param lost the entries that a channel will never get: rotated away, damaged, or refused by it
   * @param lastDelivered null if nothing was delivered yet
   * @param error why the latest attempt failed; null if it didn't
   */
  public record Progress(
      String name,
      OpenEnum<State> state,
      long waiting,
      long lost,
      @Nullable Instant lastDelivered,
      @Nullable String error) {}

  public enum State {
    /** The destination has confirmed all entries, except those counted as lost. */
    OK,
    /** Entries are on their way, or the first attempt has not ended. */
    SENDING,
    FAILING;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
