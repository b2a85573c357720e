/**
 * The admin API's HTTP server: routes, requests, authentication, roles and errors. The resources
 * are in the packages beside this one.
 *
 * <p>Started and stopped by the node. Requests run on Jetty's threads, and may wait a bounded time
 * for ZooKeeper or another server.
 *
 * <p>To add a resource:
 *
 * <ol>
 *   <li>Implement {@link io.sandrift.server.admin.http.AdminResource} in the package of its
 *       subject, and declare its routes, each with its {@link
 *       io.sandrift.server.admin.http.RouteRule}.
 *   <li>An endpoint reads and answers its {@link io.sandrift.server.admin.http.Exchange}, and
 *       throws {@link io.sandrift.server.admin.http.Problem} to refuse.
 *   <li>Declare its requests and answers as records below {@code io.sandrift.volume.api}.
 *   <li>List its operations in {@code <SimpleName>.yaml} below {@code src/main/openapi}, as {@code
 *       OpenApiGenerator} describes. Schemas and roles are added automatically. Begin the {@code
 *       summary} of a change with a short imperative clause: the dashboard's History shows it.
 *   <li>List it in {@code node.AdminResources}.
 *   <li>Add its command below {@code io.sandrift.volume.cli}, and regenerate {@code
 *       docs/commands.md} as {@code ReferencePagesTest} describes.
 * </ol>
 */
@NullMarked
package io.sandrift.server.admin.http;

import org.jspecify.annotations.NullMarked;
