package io.sandrift.server.net.path;

/** The kinds of fault that a network path can have. The constants' names are stored. */
public enum PathFault {
  DOWN("is down; check its cables, switch ports and firewalls"),
  LARGE_FRAMES("drops large frames, and carries small ones; give its ports the same MTU"),
  FLAPPING("keeps going down; check its cables and switch ports"),
  LOSSY("loses packets; check its cables, its ports' error counters, and whether it is overloaded");

  private final String words;

  PathFault(String words) {
    this.words = words;
  }

  /** The fault of the link between these two, and what to do. */
  String between(Object one, Object other) {
    return "the link between %s and %s %s".formatted(one, other, words);
  }
}
