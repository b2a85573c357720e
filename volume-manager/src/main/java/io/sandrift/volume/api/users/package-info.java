/** The admin API's answers about its users and their tokens. */
@NullMarked
package io.sandrift.volume.api.users;

import org.jspecify.annotations.NullMarked;
