package io.sandrift.acceptance.overload;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Classifies a server's message by the component that it tells an administrator to check. No I/O.
 */
final class Blame {
  private record Part(String name, Pattern words) {
    Part(String name, String words) {
      this(name, Pattern.compile(words));
    }
  }

  /** The parts that the search never harms. */
  private static final List<Part> HEALTHY =
      List.of(
          new Part(
              "a disk",
              "(?i)\\b(disks?|drives?|dmesg)\\b|Disk[A-Z]|StoreStalled|FlushSlow|can't be used"),
          new Part(
              "the network",
              "(?i)\\b(network|cables?|MTU|links?|switch|firewall|split)\\b|LinkFaulty"),
          new Part("ZooKeeper", "ZooKeeper"),
          new Part("the memory", "MemoryShort|is swapping|OutOfMemory"),
          new Part("the clock", "ClockWrong"),
          new Part("the data", "(?i)volume recover|damaged|checksum|CopiesDiffered|differed"),
          new Part("the program", "(?i)internal ?error"));

  private static final Pattern SERVER_FAILURE =
      Pattern.compile("(server-\\d+) (is down|is gone|has failed|isn't running|can't open)");

  private Blame() {}

  /**
   * Returns the healthy part that the message blames, if it blames one.
   *
   * @param harmed the servers that were killed, or paused alone
   */
  static Optional<String> wronglyBlamed(String message, Set<String> harmed) {
    Matcher failure = SERVER_FAILURE.matcher(message);
    while (failure.find()) {
      if (!harmed.contains(failure.group(1))) {
        return Optional.of("a running server");
      }
    }
    return HEALTHY.stream()
        .filter(part -> part.words().matcher(message).find())
        .map(Part::name)
        .findFirst();
  }
}
