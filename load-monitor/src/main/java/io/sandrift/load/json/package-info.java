/**
 * The JSON mapper for everything that servers store or send each other, and the check of format
 * numbers.
 *
 * <p>Called on any thread. Imports only Jackson.
 */
@NullMarked
package io.sandrift.load.json;

import org.jspecify.annotations.NullMarked;
