package io.sandrift.volume.cli.mirroring;

import picocli.CommandLine.Command;

/**
 * The command {@code sandrift mirror}, which groups the subcommands that keep volumes up to date at
 * a second cluster, and move them between the two sites.
 */
@Command(
    name = "mirror",
    description = {
      "Keep volumes up to date at a second cluster, which can take over and hand back.",
      "",
      "Hosts use a mirror's volumes at its active site. The standby site copies their changes, every 30 s by default."
    },
    subcommands = {
      MirrorTokenCommand.class,
      MirrorPairCommand.class,
      MirrorLimitCommand.class,
      MirrorUnpairCommand.class,
      MirrorCreateCommand.class,
      MirrorSetCommand.class,
      MirrorStatusCommand.class,
      MirrorSyncCommand.class,
      MirrorTestCommand.class,
      MirrorVerifyCommand.class,
      MirrorAdoptCommand.class,
      MirrorDemoteCommand.class,
      MirrorPromoteCommand.class,
      MirrorReleaseCommand.class,
      MirrorPruneCommand.class,
      MirrorDeleteCommand.class
    },
    exitCodeList = {MirrorMixin.NOT_FOUND_LINE, MirrorMixin.CONFLICT_LINE},
    footer = {
      "  east# sandrift mirror token",
      "  west# sandrift mirror pair east --as west",
      "  east# sandrift mirror create shop db log --to west",
      "  west# sandrift mirror status"
    })
public final class MirrorCommand {}
