package io.sandrift.volume.api.monitoring;

import java.util.List;

/** The open alerts, the critical ones first. */
public record AlertList(List<AlertView> alerts) {

  private static final String SERVER_DOWN = "ServerDown";

  /** The servers that an alert reports as down. */
  public List<String> downServers() {
    return alerts.stream()
        .filter(alert -> alert.name().equals(SERVER_DOWN))
        .map(AlertView::server)
        .toList();
  }
}
