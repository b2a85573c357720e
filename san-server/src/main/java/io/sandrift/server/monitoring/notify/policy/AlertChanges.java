package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.server.monitoring.alert.Alert;
import java.util.List;

/** The raised and cleared alerts that haven't yet been reported to a notification channel. */
record AlertChanges(List<Alert> opened, List<Alert> ended) {
  boolean isEmpty() {
    return opened.isEmpty() && ended.isEmpty();
  }
}
