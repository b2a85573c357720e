package io.sandrift.volume.api.cluster;

import io.sandrift.volume.api.ApiRequest;
import java.util.List;

/**
 * Recovers the catalog, or stops waiting for servers that are off.
 *
 * @param isOff servers that are off for good
 * @param acceptLoss needed if mayLoseData is true
 */
public record CatalogRecoveryRequest(List<String> isOff, boolean acceptLoss)
    implements ApiRequest {}
