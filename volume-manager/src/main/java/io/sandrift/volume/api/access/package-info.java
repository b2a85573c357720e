/** The answers and requests about access lists, attachments and the tokens of hosts. */
@NullMarked
package io.sandrift.volume.api.access;

import org.jspecify.annotations.NullMarked;
