/**
 * The target's side of the login phase and of text exchanges (RFC 7143 chapters 6 and 12, clauses
 * 11.10 to 11.13), including redirects.
 *
 * <p>These are pure state machines, without sockets, clocks or threads. The session layer passes
 * them requests and sends their responses, on the connection's event loop. They look up targets and
 * access rights through {@link io.sandrift.server.iscsi.login.LoginEnvironment} and {@link
 * io.sandrift.server.iscsi.login.TargetDirectory}.
 */
@NullMarked
package io.sandrift.server.iscsi.login;

import org.jspecify.annotations.NullMarked;
