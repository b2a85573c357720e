/**
 * The admin API's answers about mirrors, which keep volumes up to date at a second cluster. The
 * server writes these records, and the commands read them. They are plain values, and their
 * components are released JSON fields.
 *
 * <p>The work itself is in {@code io.sandrift.server.mirroring}.
 */
@NullMarked
package io.sandrift.volume.mirroring;

import org.jspecify.annotations.NullMarked;
