/**
 * Search, order and pages of long lists. Pure; called on any thread by the admin API and by the
 * directory of sessions. Imports nothing of the server.
 */
@NullMarked
package io.sandrift.server.listing;

import org.jspecify.annotations.NullMarked;
