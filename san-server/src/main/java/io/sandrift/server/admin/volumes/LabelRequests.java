package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.volume.api.LabelsRequest;
import io.sandrift.volume.catalog.LabelSelector;
import io.sandrift.volume.catalog.Labels;

/**
 * Parses the labels of volumes and snapshots in admin API requests: the labels to set or change,
 * and the label selectors that filter a list.
 */
public final class LabelRequests {
  private LabelRequests() {}

  /**
   * The parameter {@code label} of a list.
   *
   * @throws Problem 400
   */
  public static LabelSelector selector(Exchange exchange) {
    try {
      return LabelSelector.parse(exchange.parameter("label").orElse(""));
    } catch (IllegalArgumentException e) {
      throw new Problem(400, "parameter label: " + e.getMessage());
    }
  }

  /**
   * The labels for something new.
   *
   * @throws Problem 422
   */
  public static Labels given(JsonNode labels) {
    return Problem.checked(422, () -> Labels.of(labels));
  }

  /**
   * The body of a request that changes labels, for {@link Labels#with}.
   *
   * @throws Problem 422
   */
  public static JsonNode changes(Exchange exchange) {
    JsonNode labels = exchange.body(LabelsRequest.class).labels();
    if (labels.isMissingNode() || labels.isNull()) {
      throw new Problem(422, "say what to change: labels");
    }
    return labels;
  }
}
