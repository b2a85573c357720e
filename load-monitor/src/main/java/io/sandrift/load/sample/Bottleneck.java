package io.sandrift.load.sample;

/** The reason why a server's clients have to wait, or why their commands fail. */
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
