package io.sandrift.server.admin.http;

/**
 * Who sent a request.
 *
 * @param name the user, or {@code local} for a caller on this machine when authentication is off
 * @param role what they may do
 * @param address where the request came from
 */
public record Caller(String name, Role role, String address) {}
