/**
 * Recognises the files that users bring to an import, and turns them into a raw image: compressed
 * files by their own programs, disks of virtual machines by qemu-img.
 *
 * <p>Called by import, on its main thread. Knows nothing of volumes or servers.
 */
@NullMarked
package io.sandrift.deploy.images.format;

import org.jspecify.annotations.NullMarked;
