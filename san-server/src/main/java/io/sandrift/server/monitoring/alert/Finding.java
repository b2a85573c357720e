package io.sandrift.server.monitoring.alert;

import io.sandrift.volume.text.Words;
import java.util.List;

/**
 * A currently observed problem. It becomes an alert if it lasts.
 *
 * @param summary what is wrong and what to do
 * @param volumes the affected volumes; only the first few are kept
 */
public record Finding(AlertType type, String summary, List<String> volumes) {
  private static final int MOST_VOLUMES = 32;
  private static final int MOST_CHARACTERS = 1000;

  public Finding {
    summary = Words.shortened(summary, MOST_CHARACTERS);
    volumes = volumes.stream().limit(MOST_VOLUMES).toList();
  }

  public Finding(AlertType type, String summary) {
    this(type, summary, List.of());
  }
}
