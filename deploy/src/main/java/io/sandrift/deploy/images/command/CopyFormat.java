package io.sandrift.deploy.images.command;

/** What a volume is outside the cluster, as {@code --format} spells it. */
enum CopyFormat {
  backup,
  raw
}
