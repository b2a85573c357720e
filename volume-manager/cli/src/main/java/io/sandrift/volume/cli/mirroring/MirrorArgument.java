package io.sandrift.volume.cli.mirroring;

import picocli.CommandLine.Parameters;

/** The positional argument {@code MIRROR}, which names an existing mirror. */
final class MirrorArgument {

  @Parameters(index = "0", paramLabel = "MIRROR", description = "Name of the mirror.")
  private String name = "";

  String name() {
    return name;
  }
}
