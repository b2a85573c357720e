/**
 * The manifest of a support bundle, which a server writes and a command reads. It is a value for
 * any thread, and imports nothing from either.
 */
@NullMarked
package io.sandrift.volume.support;

import org.jspecify.annotations.NullMarked;
