package io.sandrift.server.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;

/**
 * Lists the cluster's long-running operations of one kind, on whichever server they run. Safe for
 * all threads that may block.
 */
public interface OperationSource {

  /**
   * The operations found.
   *
   * @param operations each as {@link Operation#view}
   * @param missing servers that might know of more, and didn't answer; as {@link
   *     io.sandrift.server.admin.query.GatheredReplies#missing}
   */
  record Listing(List<? extends JsonNode> operations, ArrayNode missing) {

    public static Listing all(List<Operation> operations) {
      return new Listing(
          operations.stream().map(Operation::view).toList(), JsonNodeFactory.instance.arrayNode());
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
