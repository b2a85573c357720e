/**
 * {@code sandrift host}: attaches volumes to the Linux machine that it runs on, now and at each
 * boot. It asks the admin API for an attachment, and then logs in and mounts through the package
 * {@code linux}. All of it runs on the command's thread, as root.
 */
@NullMarked
package io.sandrift.deploy.host;

import org.jspecify.annotations.NullMarked;
