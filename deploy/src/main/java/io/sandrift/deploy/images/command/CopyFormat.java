package io.sandrift.deploy.images.command;

/** The file formats of exports, spelled as in {@code --format}. */
enum CopyFormat {
  backup,
  raw
}
