package io.sandrift.server.iscsi;

import io.sandrift.server.iscsi.session.HostLease;
import java.util.function.Predicate;

/**
 * The host behind a login, for whatever acts on its behalf. Safe for all threads.
 *
 * @param lease until when its writes may begin
 * @param rights whether it could log in to the target of a name now, with what it has proven
 */
public record Host(HostLease lease, Predicate<String> rights) {}
