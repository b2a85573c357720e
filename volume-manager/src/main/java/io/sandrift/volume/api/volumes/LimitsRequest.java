package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.PropertyFields;
import io.sandrift.volume.api.PropertyValues;

/** Changes the limits of a volume or a service class. What is left out stays. */
public record LimitsRequest(@PropertyFields(PropertyFields.Choice.LIMITS) PropertyValues properties)
    implements ApiRequest {}
