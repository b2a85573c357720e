package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.LabelSelector;
import java.time.Duration;

/**
 * What an administrator has chosen for a mirror. The standby takes it over from the active site.
 *
 * @param intervalSeconds the time from the start of one round to the start of the next
 * @param label a {@link LabelSelector} for its volumes; empty if they were named
 */
public record MirrorSettings(long intervalSeconds, String label) {

  private static final Duration MIN_INTERVAL = Duration.ofSeconds(10);
  private static final Duration MAX_INTERVAL = Duration.ofDays(1);
  private static final int MAX_LABEL_LENGTH = 1024;

  public MirrorSettings {
    if (intervalSeconds < MIN_INTERVAL.toSeconds() || intervalSeconds > MAX_INTERVAL.toSeconds()) {
      throw MirrorException.invalid(
          "a mirror's interval can't be %d s; choose one from 10 s to 24 h", intervalSeconds);
    }
    if (label.length() > MAX_LABEL_LENGTH) {
      throw MirrorException.invalid("the label has more than %d characters", MAX_LABEL_LENGTH);
    }
    try {
      label = selector(label).toString();
    } catch (IllegalArgumentException e) {
      throw new MirrorException(MirrorException.Reason.INVALID, String.valueOf(e.getMessage()), e);
    }
  }

  /** One that only excludes would take all volumes of whichever site is active. */
  private static LabelSelector selector(String text) {
    LabelSelector selector = LabelSelector.parse(text);
    if (!selector.conditions().isEmpty()
        && selector.conditions().stream().allMatch(LabelSelector.Condition::isNegated)) {
      throw new IllegalArgumentException(
          "a mirror's label must name something that its volumes have, such as tier=gold");
    }
    return selector;
  }

  public Duration interval() {
    return Duration.ofSeconds(intervalSeconds);
  }
}
