package io.sandrift.volume.catalog;

import java.util.List;
import org.apache.curator.framework.api.transaction.CuratorOp;

/**
 * A condition on other znodes, which ZooKeeper checks in the same transaction as the change of a
 * volume or a lineage. A check before the transaction isn't enough: a server may pause between the
 * two, and would then roll back a volume that another server has opened to hosts meanwhile.
 */
@FunctionalInterface
public interface Precondition {

  Precondition NONE = List::of;

  /**
   * Reads the znodes, and returns operations that fail if one has changed since. Called for each
   * attempt; throws if the condition doesn't hold.
   */
  List<CuratorOp> checks();
}
