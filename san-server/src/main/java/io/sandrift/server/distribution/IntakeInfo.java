package io.sandrift.server.distribution;

import org.jspecify.annotations.Nullable;

/**
 * Says which server is the intake of a type of service (the server that takes its new clients),
 * according to one server's list.
 *
 * @param intake null while there is none
 * @param isConfirmed whether the intake itself has confirmed its role
 */
public record IntakeInfo(
    String service, @Nullable String intake, long epoch, long sinceMillis, boolean isConfirmed) {}
