/** The answers of {@code /v1/operations}. They import no other subject. */
@NullMarked
package io.sandrift.volume.api.operations;

import org.jspecify.annotations.NullMarked;
