package io.sandrift.volume.http;

import java.io.IOException;
import java.net.http.HttpHeaders;

/**
 * A response to an HTTP request.
 *
 * @param isCut whether the body was longer than the caller's limit, and only its beginning was read
 */
public record HttpAnswer(int status, HttpHeaders headers, byte[] body, boolean isCut) {

  /** Returns this answer, if its body is complete. */
  public HttpAnswer requireComplete() throws IOException {
    if (isCut) {
      throw new IOException("the answer is too long");
    }
    return this;
  }
}
