package io.sandrift.volume.cli.repartition;

import io.sandrift.volume.cli.AdminMixin;
import picocli.CommandLine.Command;

/** The shared parts of the commands of {@code sandrift repartition}. */
@Command(
    exitCodeList = {
      "3:there is no such plan",
      "4:the plan doesn't fit, is out of date, or is over; the message says which"
    })
final class RepartitionMixin extends AdminMixin {}
