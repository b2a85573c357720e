/**
 * The commands of single sign-on: {@code sandrift sso} for admins, and {@code login} and {@code
 * logout} for everybody. They talk only to the admin API, never to the identity provider.
 */
@NullMarked
package io.sandrift.volume.cli.sso;

import org.jspecify.annotations.NullMarked;
