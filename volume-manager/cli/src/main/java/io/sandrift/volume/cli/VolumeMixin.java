package io.sandrift.volume.cli;

import picocli.CommandLine.Command;

/** The shared options of commands about one volume, including those of {@code sandrift access}. */
@Command(exitCodeList = ExitCode.NOT_FOUND_LINE)
public final class VolumeMixin extends AdminMixin {}
