package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.server.monitoring.alert.Alert;
import java.util.List;

/** The alerts that a channel has yet to hear of. */
record Changes(List<Alert> opened, List<Alert> ended) {
  boolean isEmpty() {
    return opened.isEmpty() && ended.isEmpty();
  }
}
