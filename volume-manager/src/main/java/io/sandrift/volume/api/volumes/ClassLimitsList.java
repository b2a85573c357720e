package io.sandrift.volume.api.volumes;

import java.util.List;

/**
 * The service classes that have limits.
 *
 * @param classes by name
 */
public record ClassLimitsList(List<ClassLimitsView> classes) {}
