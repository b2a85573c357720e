package io.sandrift.volume.cli;

import picocli.CommandLine.Command;

/**
 * The picocli mixin of the commands about one volume, including those of {@code sandrift access}.
 * It adds the exit code for a missing volume to the usual options for the server's address and the
 * output format.
 */
@Command(exitCodeList = ExitCode.NOT_FOUND_LINE)
public final class VolumeMixin extends AdminMixin {}
