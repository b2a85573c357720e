/** The answers about notification channels. */
@NullMarked
package io.sandrift.volume.api.notify;

import org.jspecify.annotations.NullMarked;
