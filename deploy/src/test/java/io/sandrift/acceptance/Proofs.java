package io.sandrift.acceptance;

/**
 * The switch for exhaustive fault tests. A slow test tries only a sample of its faults in its
 * suite, and all of them with {@code -Dsandrift.proofs=true}, as in {@code .ci/explore}.
 */
public final class Proofs {
  private static final boolean ARE_ASKED_FOR = Boolean.getBoolean("sandrift.proofs");

  private Proofs() {}

  public static <T> T sampleOrAll(T sample, T all) {
    return ARE_ASKED_FOR ? all : sample;
  }
}
