/**
 * Makes text from untrusted sources safe to show in a terminal, a log or the audit log. Called
 * wherever such text is output. Also formats counts and lists for sentences, and hashes texts.
 * Pure.
 */
@NullMarked
package io.sandrift.volume.text;

import org.jspecify.annotations.NullMarked;
