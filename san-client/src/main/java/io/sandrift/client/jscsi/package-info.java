/**
 * jSCSI 2.2 as a second engine of the client, limited to the settings with which it works
 * correctly.
 *
 * <p>Chosen by the user; optional at run time. Each device has one thread of its own that calls
 * jSCSI. This is the only package that imports jSCSI.
 */
@NullMarked
package io.sandrift.client.jscsi;

import org.jspecify.annotations.NullMarked;
