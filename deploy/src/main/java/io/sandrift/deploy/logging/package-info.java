/**
 * Sandrift's additions to Logback's formatting of log lines. Named by {@code
 * sandrift-logging-text.xml}; called on any thread that logs.
 */
@NullMarked
package io.sandrift.deploy.logging;

import org.jspecify.annotations.NullMarked;
