package io.sandrift.server.admin.http;

/**
 * The sender of a request.
 *
 * @param name the user, or {@code local} for a caller on this machine when authentication is off
 * @param role the caller's permissions
 * @param address the request's source address
 */
public record Caller(String name, Role role, String address) {}
