package io.sandrift.volume.cli.repartition;

import io.sandrift.volume.cli.AdminMixin;
import picocli.CommandLine.Command;

/**
 * The picocli mixin of the {@code sandrift repartition} commands. It adds their exit codes for
 * {@code --help} to the usual options for the server's address and the output format.
 */
@Command(
    exitCodeList = {
      "3:there is no such plan",
      "4:the plan doesn't fit, is out of date, or is over; the message says which"
    })
final class RepartitionMixin extends AdminMixin {}
