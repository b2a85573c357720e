package io.sandrift.volume.cli.session;

import picocli.CommandLine.Command;

/**
 * {@code sandrift policy}: the commands that show and set how client sessions are distributed over
 * the servers.
 */
@Command(
    name = "policy",
    description = "List, show and set how the clients of each service class are distributed.",
    subcommands = {PolicyListCommand.class, PolicyShowCommand.class, PolicySetCommand.class},
    footer = {
      "  sandrift policy list",
      "  sandrift policy set default round-robin",
      "  sandrift policy set gold intake --link relay -p threshold=0.6"
    })
public final class PolicyCommand {

  /** Where the admin API keeps the policies. */
  static final String POLICIES = "/v1/policies";
}
