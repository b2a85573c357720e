package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a volume from one server's copies, and accepts the loss of newer data.
 *
 * @param from the running server whose copies are kept
 * @param isOff your word that these servers are off, and can't come back by themselves
 * @param acceptLoss must be true
 * @param fingerprint of the preview; refused if the loss would now be another
 */
public record VolumeRecoveryRequest(
    String from,
    List<String> isOff,
    @Schema(required = true) boolean acceptLoss,
    @Nullable String fingerprint)
    implements ApiRequest {}
