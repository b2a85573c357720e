package io.sandrift.volume.catalog;

import java.util.List;
import org.apache.curator.framework.api.transaction.CuratorOp;

/**
 * Supplies additional znodes, such as an access list, that are created in the same transaction as
 * their volume.
 */
@FunctionalInterface
public interface CompanionZnodes {

  CompanionZnodes NONE = volume -> List.of();

  /** Called for each attempt, and may block on ZooKeeper. */
  List<CuratorOp> creating(VolumeId volume) throws Exception;
}
