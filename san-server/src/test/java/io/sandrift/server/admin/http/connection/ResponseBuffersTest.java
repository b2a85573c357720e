package io.sandrift.server.admin.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("security")
class ResponseBuffersTest {

  private static final int CAPACITY = 1000;

  /** A caller that reads only when the test says so. */
  private static final class SlowCaller extends Response.Wrapper {
    private final HttpFields.Mutable headers = HttpFields.build();
    private final ByteArrayOutputStream seen = new ByteArrayOutputStream();
    private final Queue<Callback> unread = new ArrayDeque<>();

    SlowCaller() {
      super(null, null);
    }

    @Override
    public HttpFields.Mutable getHeaders() {
      return headers;
    }

    @Override
    public void write(boolean last, ByteBuffer content, Callback written) {
      while (content.hasRemaining()) {
        seen.write(content.get());
      }
      unread.add(written);
    }

    void read() {
      unread.remove().succeeded();
    }
  }

  private final ResponseBuffers outbox = new ResponseBuffers(CAPACITY);
  private final SlowCaller caller = new SlowCaller();
  private final ResponseBuffers.BufferedResponse letter = outbox.new BufferedResponse(null, caller);

  private static CompletableFuture<Void> write(
      ResponseBuffers.BufferedResponse letter, boolean last, String text) {
    CompletableFuture<Void> written = new CompletableFuture<>();
    letter.write(
        last, ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)), Callback.from(written));
    return written;
  }

  @Test
  void aWorkerIsFreeBeforeItsAnswerIsRead() {
    CompletableFuture<Void> over = new CompletableFuture<>();
    assertThat(write(letter, false, "hello, ")).isDone();
    assertThat(write(letter, true, "you")).isDone();
    letter.whenHandled(Callback.from(over)).succeeded();
    assertThat(caller.seen).hasToString("hello, you");
    assertThat(over).isNotDone();
    caller.read();
    assertThat(over).isDone();
  }

  @Test
  void anAnswerForWhichThereIsNoRoomWaitsWithItsWorker() {
    write(letter, false, "hello, ");
    CompletableFuture<Void> rest = write(letter, true, "x".repeat(CAPACITY));
    assertThat(rest).isNotDone();
    caller.read();
    caller.read();
    assertThat(rest).isDone();
    assertThat(caller.seen).hasToString("hello, " + "x".repeat(CAPACITY));
  }

  @Test
  void sentResponsesFreeRoomForOthers() {
    write(letter, true, "x".repeat(CAPACITY));
    assertThat(write(outbox.new BufferedResponse(null, new SlowCaller()), true, "x")).isNotDone();
    letter.whenHandled(Callback.NOOP).succeeded();
    caller.read();
    assertThat(write(outbox.new BufferedResponse(null, new SlowCaller()), true, "x")).isDone();
  }

  @Test
  void eventsGoOutOneByOne() {
    caller.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/event-stream");
    assertThat(write(letter, false, "event: load")).isNotDone();
    assertThat(caller.seen).hasToString("event: load");
  }
}
