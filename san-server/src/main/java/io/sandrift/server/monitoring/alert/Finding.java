package io.sandrift.server.monitoring.alert;

import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * A problem that a monitoring check currently observes. It becomes an {@link Alert} if it lasts.
 *
 * @param summary what is wrong and what to do
 * @param volumes the affected volumes; only the first few are kept
 */
public record Finding(AlertType type, String summary, List<String> volumes) {
  private static final int MAX_VOLUMES = 32;
  private static final int MAX_CHARACTERS = 1000;

  public Finding {
    summary = Words.shortened(summary, MAX_CHARACTERS);
    volumes = volumes.stream().limit(MAX_VOLUMES).toList();
  }

  public Finding(AlertType type, String summary) {
    this(type, summary, List.of());
  }

  /** One finding of each type, since a server has one alert of each. Drops the volumes. */
  public static List<Finding> joined(List<Finding> findings) {
    Map<AlertType, String> summaries = new EnumMap<>(AlertType.class);
    findings.forEach(each -> summaries.merge(each.type, each.summary, (a, b) -> a + ". " + b));
    return summaries.entrySet().stream()
        .map(each -> new Finding(each.getKey(), each.getValue()))
        .toList();
  }

  /**
   * How long before its expiry a token or certificate is reported: a third of its lifetime, but at
   * most 30 days.
   */
  public static Duration noticeOfExpiry(Duration lifetime) {
    return Collections.min(List.of(lifetime.dividedBy(3), Duration.ofDays(30)));
  }
}
