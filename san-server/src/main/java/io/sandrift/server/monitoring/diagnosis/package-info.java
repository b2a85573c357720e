/**
 * Explains why a volume is slow. Every server measures the volume's I/O for a few seconds, and a
 * pure function turns these observations into causes, their shares and advice. Nothing is measured
 * between diagnoses.
 *
 * <p>Called by the admin API; the measuring runs on the thread {@code diagnosis}.
 */
@NullMarked
package io.sandrift.server.monitoring.diagnosis;

import org.jspecify.annotations.NullMarked;
