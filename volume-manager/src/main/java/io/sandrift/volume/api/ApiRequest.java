package io.sandrift.volume.api;

import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * The body of a request to the admin API, or an object in it. Each is a record, which a command
 * writes, the server reads, and the OpenAPI document describes. A component's type says what it
 * means if its field is absent or null:
 *
 * <table>
 *   <caption>Components</caption>
 *   <tr><th>Component<th>Absent<th>Null
 *   <tr><td>{@code boolean}, {@code List}<td>false, empty<td>refused
 *   <tr><td>with {@link Default}<td>that value<td>refused
 *   <tr><td>{@code Optional}<td>empty<td>refused
 *   <tr><td>{@code @Nullable}<td>null<td>null
 *   <tr><td>{@code JsonNode}<td>a missing node<td>a null node
 *   <tr><td>any other<td>refused<td>refused
 * </table>
 *
 * <p>The fields of a {@code @JsonUnwrapped} record, and the values of {@link PropertyValues}, are
 * fields of the request itself. {@code @JsonIgnoreProperties} names fields that are accepted and
 * ignored.
 */
public interface ApiRequest {

  /** The body without fields. */
  static ApiRequest empty() {
    return new Empty();
  }

  /** The JSON, without the fields that mean the same if they are absent. */
  default ObjectNode json() {
    return RequestField.write(this);
  }

  /** See {@link #empty}. */
  record Empty() implements ApiRequest {}

  /**
   * A body that returns JSON of an answer or a file, with the fields that only later releases know.
   */
  record Verbatim(ObjectNode json) implements ApiRequest {}
}
