package io.sandrift.server.admin.volumes;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Divides the servers' free space among copies that nobody has ordered by a command. They may fill
 * a server only as far as a move for balance may, so that hosts and rebuilds keep their space. No
 * I/O; used for one run, by one thread.
 */
final class CopyBudget {
  private Map<ServerId, Long> left = new HashMap<>();

  /**
   * @param servers those that take copies
   */
  CopyBudget(Map<ServerId, Fullness> servers) {
    servers.forEach((id, space) -> left.put(id, SpaceAdmission.BALANCE.availableBytes(space)));
  }

  /**
   * Reserves the space that a volume lacks for so many copies. If they don't all fit, it reserves
   * nothing, and returns false.
   *
   * @param storedBytes what all its present copies take together
   */
  boolean reserve(PartitionMap map, long storedBytes, int copies) {
    long present = map.entries().stream().mapToLong(entry -> entry.inSync().size()).sum();
    long partitionBytes = storedBytes / Math.max(1, present) + 1;
    Map<ServerId, Long> after = new HashMap<>(left);
    for (PartitionState entry : map.entries()) {
      List<ServerId> holders = new ArrayList<>(entry.inSync());
      while (holders.size() < copies) {
        Optional<ServerId> emptiest =
            after.keySet().stream()
                .filter(server -> !holders.contains(server))
                .max(Comparator.comparing(after::get));
        if (emptiest.isEmpty() || after.merge(emptiest.get(), -partitionBytes, Long::sum) < 0) {
          return false;
        }
        holders.add(emptiest.get());
      }
    }
    left = after;
    return true;
  }
}
