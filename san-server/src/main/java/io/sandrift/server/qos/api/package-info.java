/**
 * The admin API's routes for limits, use and "why is my volume slow".
 *
 * <p>Runs on the admin API's threads. Imports admin, qos, diagnosis and the volume catalog.
 */
@NullMarked
package io.sandrift.server.qos.api;

import org.jspecify.annotations.NullMarked;
