/**
 * How safe a volume's data are: the copies that it has and should have, the effect of one more
 * loss, and the data that a recovery would give up.
 *
 * <p>Pure, and safe for all threads. The admin API gathers the facts and shows the results.
 */
@NullMarked
package io.sandrift.volume.redundancy;

import org.jspecify.annotations.NullMarked;
