/**
 * {@code sandrift client}: commands that read, write and benchmark iSCSI devices with the Java
 * initiator.
 *
 * <p>Called from the root command, on the main thread. This package is not in the client module,
 * because it shares sizes, tables and exit codes with the volume commands, and the client module
 * depends on no other module.
 */
@NullMarked
package io.sandrift.deploy.client;

import org.jspecify.annotations.NullMarked;
