package io.sandrift.server.disks.drive;

/**
 * What is wrong with a drive's medium.
 *
 * @param isFailing whether its copies should leave; otherwise it is only worn
 */
public record SmartWarning(boolean isFailing, String reason) {}
