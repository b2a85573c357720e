/**
 * The one way in which a volume is copied in or out: a source gives chunks of data or of zeros, in
 * ascending order, and a sink takes them. Disks, image files, pipes and exports are each both.
 *
 * <p>Called by {@code copy.command} and the client commands, on their main thread. Imports the
 * client, and volume-manager's sizes and terminal.
 */
@NullMarked
package io.sandrift.deploy.images;

import org.jspecify.annotations.NullMarked;
