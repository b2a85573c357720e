package io.sandrift.volume.catalog;

import java.util.List;
import java.util.Locale;

/**
 * Whether the primaries of a volume's partitions are all kept on one server, called its <i>home
 * server</i>, or are spread over several servers.
 */
public enum Locality {
  /** Striped at first, and local once the traffic of a single session repays the copying. */
  AUTO,
  /** Local from the start. */
  LOCAL,
  /** Placed over the servers, and never copied for the sake of locality. */
  STRIPED,
  /**
   * Not a user's choice: a home server was asked for, but linked clones or several paths share the
   * partitions. The partitions are striped again.
   */
  SHARED;

  /** The locality of a lineage. A deleted member may have left it a home server. */
  static Locality of(List<Volume> members) {
    List<Volume> live = members.stream().filter(member -> !member.isDeleted()).toList();
    if (live.size() == 1 && !live.get(0).live().multipath()) {
      return chosenFor(live.get(0));
    }
    return members.stream().allMatch(member -> chosenFor(member) == STRIPED) ? STRIPED : SHARED;
  }

  /** The locality that is set for a volume, whatever its relatives have. */
  public static Locality chosenFor(Volume volume) {
    return valueOf(volume.live().locality().toUpperCase(Locale.ROOT));
  }
}
