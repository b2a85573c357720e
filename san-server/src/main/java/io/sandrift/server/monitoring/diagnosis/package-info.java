/**
 * Explains why a volume is slow. Every server watches itself for a few seconds; a pure function
 * turns the observations into causes, their shares and advice. It costs nothing between diagnoses.
 *
 * <p>Called by the admin API; watches run on the thread {@code diagnosis}.
 */
@NullMarked
package io.sandrift.server.monitoring.diagnosis;

import org.jspecify.annotations.NullMarked;
