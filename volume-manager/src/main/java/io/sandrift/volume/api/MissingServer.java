package io.sandrift.volume.api;

/**
 * A server that didn't answer, so that an answer about the whole cluster lacks its part.
 *
 * @param reason a sentence that names the server
 */
public record MissingServer(String server, String reason) {}
