package io.sandrift.acceptance;

/**
 * Options of Java that say whether a server measures the machine that it runs on. The rigs give
 * {@link #CALM}, and a later option overrides it. The POM does the same for servers inside a test.
 */
public final class Sensors {

  /** See {@link io.sandrift.load.sample.CalmReadings}. */
  public static final String CALM = "-Dsandrift.calm-readings=true";

  /** For tests of measuring. */
  public static final String REAL = "-Dsandrift.calm-readings=false";

  private Sensors() {}
}
