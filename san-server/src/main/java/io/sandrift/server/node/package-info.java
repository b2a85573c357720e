/**
 * Starts and stops one storage server, and wires all its components together.
 *
 * <p>{@code Node} is the entry point. It opens the components in six stages, the {@code *Stage}
 * records. Many of the other classes are adapters, which implement an interface of a lower layer so
 * that the layer needn't depend on the ones above it.
 *
 * <p>Called by the commands {@code server} and {@code demo}, on their thread. May import everything
 * in this module; only the modules deploy and deploy-host-tools import it.
 */
@NullMarked
package io.sandrift.server.node;

import org.jspecify.annotations.NullMarked;
