package io.sandrift.deploy.client;

import picocli.CommandLine.Command;

/**
 * {@code sandrift client}: the parent of the commands that use an iSCSI device through the Java
 * initiator, without mounting it.
 */
@Command(
    name = "client",
    description = "Use a volume, or any iSCSI disk, from this machine without mounting it.",
    subcommands = {
      ListTargetsCommand.class,
      InfoCommand.class,
      ReadCommand.class,
      WriteCommand.class,
      BenchCommand.class
    },
    footer = {
      "  sandrift client ls 127.0.0.1:3260",
      "  sandrift client info iscsi://127.0.0.1:3260/iqn.2026-11.io.sandrift:demo/0",
      "  sandrift client write iscsi://127.0.0.1:3260/iqn.2026-11.io.sandrift:demo/0 --input disk.img",
      "  sandrift client read iscsi://127.0.0.1:3260/iqn.2026-11.io.sandrift:demo/0 --length 1MiB | xxd | head"
    })
public final class ClientCommand {}
