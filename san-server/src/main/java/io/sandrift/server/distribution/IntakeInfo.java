package io.sandrift.server.distribution;

import org.jspecify.annotations.Nullable;

/**
 * The intake of a type of service, according to one server's list.
 *
 * @param intake null while there is none
 * @param isConfirmed whether the intake itself has confirmed its role
 */
public record IntakeInfo(
    String service, @Nullable String intake, long epoch, long sinceMillis, boolean isConfirmed) {}
