package io.sandrift.server.admin.http;

import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * Formats errors that Jetty raises before routing, such as an oversized header, as problems like
 * all other errors. Used by Jetty's threads.
 */
final class JettyErrorHandler extends ErrorHandler {

  @Override
  protected void generateResponse(
      Request request,
      Response response,
      int status,
      @Nullable String reason,
      @Nullable Throwable cause,
      Callback callback) {
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, Problem.CONTENT_TYPE);
    response.write(true, ByteBuffer.wrap(problem(status, reason).body()), callback);
  }

  static Problem problem(int status, @Nullable String reason) {
    if (status >= 500) {
      // The reason would be an exception's name and message, which Jetty writes into the log.
      return new Problem(status, "the server failed to answer this; its log says why");
    }
    return new Problem(status, reason == null ? "the request can't be understood" : reason);
  }
}
