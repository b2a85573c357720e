package io.sandrift.server.admin.http.connection;

import java.net.InetAddress;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * The limits and timeouts that the admin API applies to HTTP connections and requests.
 *
 * @param connections the maximum number of open connections
 * @param connectionsOfAddress the maximum number of open connections from one address
 * @param header the timeout for receiving a request's complete header
 * @param body the timeout for receiving the body after that
 * @param waiting the maximum number of requests that wait for a thread; more are refused
 * @param gatheredBytes how much of a body is buffered before the request gets a thread
 * @param isProxy whether many callers share an address, which exempts it from the limit per address
 */
public record RequestLimits(
    int connections,
    int connectionsOfAddress,
    Duration header,
    Duration body,
    int waiting,
    int gatheredBytes,
    Predicate<InetAddress> isProxy) {

  public static final RequestLimits DEFAULTS =
      new RequestLimits(
          512,
          128,
          Duration.ofSeconds(10),
          Duration.ofSeconds(30),
          256,
          64 << 10,
          address -> false);

  public RequestLimits behind(Predicate<InetAddress> proxies) {
    return new RequestLimits(
        connections, connectionsOfAddress, header, body, waiting, gatheredBytes, proxies);
  }
}
