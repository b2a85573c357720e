/**
 * Sends the HTTP requests of servers and of the CSI driver: to S3 stores, webhooks, identity
 * providers, other sites and Kubernetes. Called on any thread that may block. Imports only {@code
 * files} and {@code network}.
 */
@NullMarked
package io.sandrift.volume.http;

import org.jspecify.annotations.NullMarked;
