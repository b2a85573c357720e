package io.sandrift.server.drives;

/** One randomized fault test, whose steps a seed determines. Closing it ends its servers. */
@SuppressWarnings("try") // a test that is interrupted fails anyway
interface Scenario extends AutoCloseable {
  /** Throws at the first wrong answer. */
  void run() throws Exception;
}
