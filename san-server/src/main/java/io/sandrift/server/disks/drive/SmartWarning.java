package io.sandrift.server.disks.drive;

/**
 * A warning, derived from SMART data, that a drive is failing or worn.
 *
 * @param isFailing whether its replicas should be moved away; otherwise it is only worn
 */
public record SmartWarning(boolean isFailing, String reason) {}
