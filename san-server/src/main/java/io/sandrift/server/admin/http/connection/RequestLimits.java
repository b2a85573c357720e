package io.sandrift.server.admin.http.connection;

import java.net.InetAddress;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * @param connections at a time, all together
 * @param connectionsOfAddress at a time, of one address
 * @param header how long a request's header may take to arrive whole
 * @param body how long its body may take after that
 * @param waiting requests that wait for a thread; more are refused
 * @param gatheredBytes of a body that are gathered before a thread is taken for the request
 * @param isProxy whether many callers share an address, which exempts it from the limit for one
 */
public record RequestLimits(
    int connections,
    int connectionsOfAddress,
    Duration header,
    Duration body,
    int waiting,
    int gatheredBytes,
    Predicate<InetAddress> isProxy) {

  public static final RequestLimits USUAL =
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
