/** The answers of {@code /v1/balance}. They may import the values of {@code balance}. */
@NullMarked
package io.sandrift.volume.api.balance;

import org.jspecify.annotations.NullMarked;
