/** The commands of {@code sandrift balance}. They only call the admin API. */
@NullMarked
package io.sandrift.volume.cli.balance;

import org.jspecify.annotations.NullMarked;
