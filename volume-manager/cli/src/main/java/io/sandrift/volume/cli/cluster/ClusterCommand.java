package io.sandrift.volume.cli.cluster;

import picocli.CommandLine.Command;

/** {@code sandrift cluster}: the commands that concern the whole cluster. */
@Command(
    name = "cluster",
    description = "Build a cluster, look at it as a whole, or recover its catalog.",
    subcommands = {
      ClusterStatusCommand.class,
      ClusterCapacityCommand.class,
      ClusterTrendsCommand.class,
      ClusterAlertsCommand.class,
      ClusterMembersCommand.class,
      ClusterZonesCommand.class
    },
    footer = {"  sandrift cluster status", "  sandrift cluster init --address 192.0.2.11"})
public final class ClusterCommand {}
