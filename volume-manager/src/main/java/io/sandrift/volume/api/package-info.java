/**
 * The admin API's requests and answers as records, which servers and commands share. Each package
 * below holds those of one subject, and this one holds what they have in common.
 *
 * <p>A component is a JSON field, so it must never be renamed. In an answer, a {@code @Nullable}
 * component is a field that may be absent; {@link io.sandrift.volume.api.ApiRequest} has the rules
 * of requests. The build makes the OpenAPI schemas from the records, so their comments are written
 * for users, and {@link io.sandrift.volume.api.Schema} adds what a type doesn't say.
 *
 * <p>The records are values for any thread. They do no I/O, and import nothing from the commands or
 * the server.
 */
@NullMarked
package io.sandrift.volume.api;

import org.jspecify.annotations.NullMarked;
