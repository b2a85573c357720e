package io.sandrift.server.distribution;

import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.listing.Order;
import io.sandrift.volume.listing.Search;
import io.sandrift.volume.listing.Sort;
import java.util.List;

/**
 * Selects and orders sessions. An empty text matches all sessions.
 *
 * @param volume selects the sessions of this volume and of its published snapshots
 * @param search see {@link Search}
 * @param sort see {@link Sort}
 */
public record SessionQuery(
    String volume, String server, String client, String search, String sort) {
  public static final SessionQuery ALL = ofVolume("");

  private enum Column {
    ID,
    CLIENT,
    ADDRESS,
    VOLUME,
    SERVER,
    SINCE,
    COMMANDS,
    READ,
    WRITTEN
  }

  public static SessionQuery ofVolume(String volume) {
    return new SessionQuery(volume, "", "", "", "");
  }

  List<SessionInfo> matching(List<SessionInfo> sessions) {
    Search words = new Search(search);
    String target = VolumeName.TARGET_PREFIX + volume;
    String snapshots = target + ":";
    return sessions.stream()
        .filter(
            each ->
                volume.isEmpty()
                    || each.target().equals(target)
                    || each.target().startsWith(snapshots))
        .filter(each -> server.isEmpty() || each.server().equals(server))
        .filter(each -> client.isEmpty() || each.client().equals(client))
        .filter(
            each ->
                words.matches(
                    each.client(),
                    each.volume(),
                    each.address(),
                    each.server(),
                    each.service(),
                    each.id()))
        .toList();
  }

  /**
   * @throws IllegalArgumentException if the sort is not valid for sessions
   */
  Order<SessionInfo> order() {
    Sort<Column> by = Sort.parse(sort, Column.values());
    Order<SessionInfo> order = Order.byKey(SessionInfo::id, by.reversed());
    return switch (by.column()) {
      case ID -> order;
      case CLIENT -> order.byText(SessionInfo::client);
      case ADDRESS -> order.byText(SessionInfo::address);
      case VOLUME -> order.byText(SessionInfo::volume);
      case SERVER -> order.byText(SessionInfo::server);
      case SINCE -> order.byNumber(SessionInfo::sinceMillis);
      case COMMANDS -> order.byNumber(SessionInfo::commands);
      case READ -> order.byNumber(SessionInfo::bytesRead);
      case WRITTEN -> order.byNumber(SessionInfo::bytesWritten);
    };
  }
}
