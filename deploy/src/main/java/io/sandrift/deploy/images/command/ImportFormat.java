package io.sandrift.deploy.images.command;

/** What an import's source is, spelled as in {@code --format}. */
enum ImportFormat {
  backup,
  raw,

  /** Whatever the first bytes say, regardless of the file's name. */
  detect
}
