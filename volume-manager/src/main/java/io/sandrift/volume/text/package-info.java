/**
 * Makes text from untrusted sources safe to show in a terminal, a log or the audit log. Called
 * wherever such text is output. Also parses the numbers, durations and times that users type,
 * formats counts and lists for messages, and hashes texts. No I/O.
 */
@NullMarked
package io.sandrift.volume.text;

import org.jspecify.annotations.NullMarked;
