/**
 * The one place where unexpected exceptions end: {@link io.sandrift.load.fault.FaultHandler}. The
 * server turns what it records into a metric, an alert and a file of the support bundle.
 *
 * <p>Called by any part of a server, on any thread. Imports nothing of Sandrift.
 */
@NullMarked
package io.sandrift.load.fault;

import org.jspecify.annotations.NullMarked;
