/**
 * What a server's network link carries, and what each session adds to it. Client distribution, the
 * data planner and the simulator all judge a move by {@link io.sandrift.load.link.LinkCost}, so
 * that they agree on its effect. Nothing here does I/O.
 */
@NullMarked
package io.sandrift.load.link;

import org.jspecify.annotations.NullMarked;
