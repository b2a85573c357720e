/**
 * Background threads. A {@link io.sandrift.load.task.Worker} runs tasks now, later or repeatedly,
 * and sleeps while there are none, so that an idle server costs almost nothing.
 *
 * <p>Called by any part of a server, on any thread. Of Sandrift, it imports only {@code fault}.
 */
@NullMarked
package io.sandrift.load.task;

import org.jspecify.annotations.NullMarked;
