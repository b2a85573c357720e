package io.sandrift.volume.cli;

import picocli.CommandLine.Command;

/** The shared options of commands about one volume, including those of {@code sandrift access}. */
@Command(
    exitCodeList = {
      ExitCode.OK_LINE,
      ExitCode.FAILURE_LINE,
      ExitCode.USAGE_LINE,
      ExitCode.NOT_FOUND_LINE,
      ExitCode.UNREACHABLE_LINE,
      ExitCode.DENIED_LINE
    })
public final class VolumeMixin extends AdminMixin {}
