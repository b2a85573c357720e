package io.sandrift.load.link;

/**
 * What decides the cost of a session for the servers' links, apart from the session's server.
 *
 * @param readBytes per second, like {@code writtenBytes}
 * @param data where its volume's copies are now
 * @param following what would follow the session to another server
 */
public record SessionTraffic(
    double readBytes, double writtenBytes, DataSpread data, Following following) {

  /** The same session, if it did this many times as much. */
  public SessionTraffic times(double factor) {
    return new SessionTraffic(factor * readBytes, factor * writtenBytes, data, following);
  }

  public SessionTraffic with(DataSpread other) {
    return new SessionTraffic(readBytes, writtenBytes, other, following);
  }
}
