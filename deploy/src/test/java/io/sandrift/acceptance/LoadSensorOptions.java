package io.sandrift.acceptance;

/**
 * JVM options that decide whether a test's server measures the load of the machine that it runs on.
 * The test harnesses pass {@link #CALM}, and a later option overrides it. The POM does the same for
 * servers inside a test's process.
 */
public final class LoadSensorOptions {

  /** See {@link io.sandrift.load.sample.CalmReadings}. */
  public static final String CALM = "-Dsandrift.calm-readings=true";

  /** For tests of measuring. */
  public static final String REAL = "-Dsandrift.calm-readings=false";

  private LoadSensorOptions() {}
}
