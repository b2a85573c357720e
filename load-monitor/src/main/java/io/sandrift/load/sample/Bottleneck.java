package io.sandrift.load.sample;

/** A cause for which a server's clients wait, or fail. */
public enum Bottleneck {
  /** The network between the server and its hosts. */
  LINK,
  /** The network between the server and the other servers. */
  PEERS,
  /** The server's disks. */
  DISK,
  /** The server's processors, whichever program uses them. */
  PROCESSOR,
  /** The server answers commands with errors. */
  ERRORS
}
