/**
 * The pipeline that copies data into and out of volumes. A source produces chunks of data or zeros
 * in ascending order, and a sink consumes them. Disks, image files, pipes and exports can each be a
 * source or a sink.
 *
 * <p>Called by {@code images.command} and the client commands, on their main thread. Imports the
 * client, volume-manager's sizes, and volume-cli's terminal.
 */
@NullMarked
package io.sandrift.deploy.images;

import org.jspecify.annotations.NullMarked;
