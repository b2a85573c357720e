/**
 * Chooses the HTTP proxy for what a server sends out: backups and webhooks. Called on any thread;
 * does no I/O, and imports nothing of Sandrift.
 */
@NullMarked
package io.sandrift.volume.proxy;

import org.jspecify.annotations.NullMarked;
