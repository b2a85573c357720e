package io.sandrift.server.admin.http;

import io.sandrift.volume.api.MissingServer;
import io.sandrift.volume.api.operations.OperationView;
import java.util.List;

/**
 * Lists the cluster's long-running operations of one kind, on whichever server they run. Safe for
 * all threads that may block.
 */
public interface OperationSource {

  /**
   * The operations found.
   *
   * @param missing servers that might know of more, and didn't answer
   */
  record Listing(List<OperationView> operations, List<MissingServer> missing) {

    public static Listing all(List<Operation> operations) {
      return new Listing(operations.stream().map(Operation::view).toList(), List.of());
    }
  }

  /** The prefix of the ids, without the hyphen. */
  String kind();

  Listing list();

  /** At least the operation with this id, if there is one. */
  default Listing find(String id) {
    return list();
  }
}
