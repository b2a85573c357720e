package io.sandrift.server.iscsi;

import io.sandrift.server.iscsi.session.HostLease;
import java.util.function.Predicate;

/**
 * The lease and the access rights of a logged-in host, for code that acts on its behalf, such as an
 * EXTENDED COPY. Safe for all threads.
 *
 * @param lease says until when the host's writes may begin
 * @param rights whether the host could now log in to the target with a given name, using the
 *     credentials that it has presented
 */
public record Host(HostLease lease, Predicate<String> rights) {}
