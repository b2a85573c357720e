/** The admin API's answers about single sign-on: its settings, and people's sign-ins. */
@NullMarked
package io.sandrift.volume.api.sso;

import org.jspecify.annotations.NullMarked;
