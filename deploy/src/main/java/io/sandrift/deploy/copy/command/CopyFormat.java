package io.sandrift.deploy.copy.command;

/** What a volume is outside the cluster, as {@code --format} spells it. */
enum CopyFormat {
  backup,
  raw
}
