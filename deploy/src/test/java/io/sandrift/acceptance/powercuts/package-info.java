/**
 * Power cuts that empty the drives' caches, under real file systems. The tests are skipped without
 * root, FUSE and loop devices. The suite {@code powercuts} and {@code .ci/explore} then fail.
 */
package io.sandrift.acceptance.powercuts;
