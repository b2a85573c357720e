package io.sandrift.iscsi.text;

/**
 * The credentials with which one side proves its identity.
 *
 * @param name the CHAP_N to send, 1 to 255 bytes; need not be the iSCSI name
 * @param secret known only to this side and the verifier
 */
public record ChapCredentials(String name, ChapSecret secret) {

  public ChapCredentials {
    if (name.isEmpty() || name.length() > TextPairs.MAX_VALUE_BYTES || name.indexOf('\0') >= 0) {
      throw new IllegalArgumentException(
          "a CHAP name has 1 to 255 bytes and no NUL, not \""
              + MalformedTextException.shortened(name)
              + "\"");
    }
  }
}
