/** The answers and requests about iSCSI sessions, and the policies that distribute them. */
@NullMarked
package io.sandrift.volume.api.sessions;

import org.jspecify.annotations.NullMarked;
