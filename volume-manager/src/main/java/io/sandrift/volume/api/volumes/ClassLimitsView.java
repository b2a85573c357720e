package io.sandrift.volume.api.volumes;

/** The limits that a service class gives its volumes. */
public record ClassLimitsView(String serviceClass, LimitsView limits) {}
