package io.sandrift.server.admin.http.connection;

import java.time.Duration;

/**
 * @param connections at a time, all together
 * @param connectionsOfAddress at a time, of one address
 * @param header how long a request's header may take to arrive whole
 * @param body how long its body may take after that
 * @param waiting requests that wait for a thread; more are refused
 * @param gatheredBytes of a body that are gathered before a thread is taken for the request
 */
public record RequestLimits(
    int connections,
    int connectionsOfAddress,
    Duration header,
    Duration body,
    int waiting,
    int gatheredBytes) {

  public static final RequestLimits USUAL =
      new RequestLimits(512, 128, Duration.ofSeconds(10), Duration.ofSeconds(30), 256, 64 << 10);
}
