/**
 * Why a volume is slow: a pure function from what the servers observed to causes, their shares and
 * advice.
 *
 * <p>Called by the admin API. Imports the values of qos and of the volume catalog; no I/O, no
 * clock.
 */
@NullMarked
package io.sandrift.server.diagnosis;

import org.jspecify.annotations.NullMarked;
