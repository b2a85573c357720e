/**
 * The commands that give this machine's devices to its server, and take them back: {@code disk
 * add}, {@code replace}, {@code remove}, {@code mount} and {@code key}, and {@code --disks} of
 * {@code init} and {@code join}.
 *
 * <p>They run on the command's thread, and ask the cluster before {@code devices} erases anything.
 * Uses {@code devices}, {@code linux} and {@code local}.
 */
@NullMarked
package io.sandrift.deploy.disks;

import org.jspecify.annotations.NullMarked;
