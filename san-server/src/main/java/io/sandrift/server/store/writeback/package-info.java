/**
 * Keeps flushes short by handing written data to the disk steadily. Makes nothing durable. The
 * store tells it of each write and gives it a thread. Imports only the store's files.
 */
@NullMarked
package io.sandrift.server.store.writeback;

import org.jspecify.annotations.NullMarked;
