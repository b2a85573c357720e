package io.sandrift.volume.cli.repartition;

import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.ExitCode;
import picocli.CommandLine.Command;

/** The shared parts of the commands of {@code sandrift repartition}. */
@Command(
    exitCodeList = {
      ExitCode.OK_LINE,
      ExitCode.FAILURE_LINE,
      ExitCode.USAGE_LINE,
      "3:there is no such plan",
      "4:the plan doesn't fit, is out of date, or is over; the message says which",
      ExitCode.UNREACHABLE_LINE,
      ExitCode.DENIED_LINE
    })
final class RepartitionMixin extends AdminMixin {}
