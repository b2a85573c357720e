package io.sandrift.load.ensemble;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Makes Awaitility poll at once, and then after 20, 40, 60, 80 and every 100 ms, or 250 after 3 s.
 * Most waits end early, and a long one must leave the processors to the servers. JUnit finds this
 * class as a service, in every module whose tests use this module's.
 */
public final class QuickPolling implements LauncherSessionListener {

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    // An interval that isn't fixed has no first delay.
    Awaitility.setDefaultPollInterval(
        (count, previous) -> Duration.ofMillis(count > 30 ? 250 : Math.min(20L * count, 100)));
  }
}
