/**
 * Decodes and encodes PDUs: framing, padding, digests.
 *
 * <p>A {@link io.sandrift.iscsi.codec.PduDecoder} sits in a connection's pipeline and is confined
 * to its event loop; a {@link io.sandrift.iscsi.codec.PduEncoder} belongs to the thread that writes
 * to that connection. Neither interprets PDUs. Imports the PDUs and Netty.
 */
@NullMarked
package io.sandrift.iscsi.codec;

import org.jspecify.annotations.NullMarked;
