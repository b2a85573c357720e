/**
 * The commands that give this machine's devices to its server, and take them back: {@code disk
 * add}, {@code replace}, {@code remove}, {@code mount} and {@code key}, and {@code --disks} of
 * {@code init} and {@code join}.
 *
 * <p>They run on the command's thread, and ask the cluster before {@code devices} erases anything.
 * Uses {@code devices}, {@code linux} and {@code local}.
 *
 * <p>A new server with encrypted {@code --disks} starts only once it has added them, and keeps
 * copies off its data directory. Nothing is written below the mount point of a missing disk. The
 * unit {@code sandrift-trim} takes one disk after the other, and skips holes under 16 MiB.
 */
@NullMarked
package io.sandrift.deploy.disks;

import org.jspecify.annotations.NullMarked;
