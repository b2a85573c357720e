package io.sandrift.volume.cli.mirroring;

import picocli.CommandLine.Option;

/** The option {@code --no-wait} of the commands that start a copy or a comparison. */
final class WaitOption {

  @Option(
      names = "--no-wait",
      description = "Return at once; 'sandrift mirror status' shows the progress.")
  private boolean isDetached;

  boolean waits() {
    return !isDetached;
  }

  /** The next step after a command that didn't wait. */
  static String whereToLook(String mirror) {
    return "'sandrift mirror status " + mirror + "' shows the progress.";
  }
}
