/**
 * The admin API's answers as records, which servers write and commands read. Each package below
 * holds those of one subject, and this one holds what they share.
 *
 * <p>A component is a JSON field, so it must never be renamed. A {@code @Nullable} component is a
 * field that may be absent. {@link io.sandrift.volume.api.AnswerOf} names a record's routes, and a
 * test compares the record with their OpenAPI schemas.
 *
 * <p>The records are values for any thread. They do no I/O, and import nothing from the commands or
 * the server.
 */
@NullMarked
package io.sandrift.volume.api;

import org.jspecify.annotations.NullMarked;
