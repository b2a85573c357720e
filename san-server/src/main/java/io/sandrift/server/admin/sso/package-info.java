/**
 * Single sign-on with OpenID Connect. A person proves their identity to the company's provider, and
 * receives an ordinary token of the admin API that expires.
 *
 * <p>The node starts {@link io.sandrift.server.admin.sso.SingleSignOn}. Sign-ins run on the threads
 * {@code admin-login}, so a slow provider delays no other request. The thread {@code sso} checks
 * the provider, and deletes what has expired. Only this package uses the Nimbus libraries.
 */
@NullMarked
package io.sandrift.server.admin.sso;

import org.jspecify.annotations.NullMarked;
