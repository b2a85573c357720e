/**
 * {@code sandrift csi}: the driver by which Kubernetes uses Sandrift. It keeps no database, and
 * uses only the REST API and iSCSI.
 */
@NullMarked
package io.sandrift.deploy.csi;

import org.jspecify.annotations.NullMarked;
