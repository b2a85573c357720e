/**
 * The CSI controller plugin. It translates calls about volumes, attachments and snapshots into
 * requests to the REST API.
 */
@NullMarked
package io.sandrift.deploy.csi.controller;

import org.jspecify.annotations.NullMarked;
