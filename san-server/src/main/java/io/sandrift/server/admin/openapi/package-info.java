/**
 * Generates the OpenAPI document during the build, from the operations in {@code src/main/openapi}
 * and the records that they name.
 *
 * <p>Only the build calls it, on one thread, and the server's jar leaves it out. It imports nothing
 * else of the server.
 */
@NullMarked
package io.sandrift.server.admin.openapi;

import org.jspecify.annotations.NullMarked;
