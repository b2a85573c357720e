package io.sandrift.server.monitoring.notify.transport;

import io.sandrift.server.monitoring.notify.policy.Channel;
import java.util.Optional;

/**
 * What the URL of a log collector tells about the format that it takes. Some collectors confirm a
 * body that they don't understand, so their answers alone wouldn't show a wrong format. Pure.
 */
public final class CollectorUrls {

  private CollectorUrls() {}

  /** The format of a new channel that names none. */
  public static Channel.Format defaultFormat(String url) {
    if (hasPath(url, "/v1/logs")) {
      return Channel.Format.OTLP;
    }
    if (hasPath(url, "/services/collector(/event(/1\\.0)?)?")) {
      return Channel.Format.SPLUNK;
    }
    return hasPath(url, "/_bulk") ? Channel.Format.ELASTIC : Channel.Format.JSON;
  }

  /** Says what to use instead, if the endpoint wouldn't store one whole event for each entry. */
  public static Optional<String> objection(String url) {
    if (hasPath(url, "/services/collector/raw(/1\\.0)?")) {
      return Optional.of(
          "Splunk's raw endpoint cuts off long entries; use the path /services/collector/event");
    }
    if (url.contains("://http-intake.logs.") && hasPath(url, "/api/v2/logs")) {
      return Optional.of(
          "this endpoint of Datadog takes none of the formats; use its OTLP endpoint for logs");
    }
    return totalLoss(url);
  }

  /** The same, if the endpoint would store nothing at all. A channel of 0.8 may have such a URL. */
  static Optional<String> totalLoss(String url) {
    return hasPath(url, "/loki/api/v1/push")
        ? Optional.of("Loki's push endpoint drops the entries; use the path /otlp/v1/logs")
        : Optional.empty();
  }

  private static boolean hasPath(String url, String ending) {
    return url.matches("[^?#]*" + ending + "/?([?#].*)?");
  }
}
