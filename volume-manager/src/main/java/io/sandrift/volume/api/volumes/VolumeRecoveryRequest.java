package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Recovers a volume from one server's copies, and accepts the loss of newer data. */
public record VolumeRecoveryRequest(
    String from,
    List<String> isOff,
    @Schema(required = true) boolean acceptLoss,
    @Nullable String fingerprint)
    implements ApiRequest {}
