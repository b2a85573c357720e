/** The answers about the audit log: its entries, its second copy, and its forwarding. */
@NullMarked
package io.sandrift.volume.api.audit;

import org.jspecify.annotations.NullMarked;
