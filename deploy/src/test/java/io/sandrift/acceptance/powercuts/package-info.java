/** Power cuts that empty the drives' caches, under real file systems. */
package io.sandrift.acceptance.powercuts;
