package io.sandrift.client;

import io.sandrift.iscsi.pdu.TextResponse;
import io.sandrift.iscsi.text.MalformedTextException;
import io.sandrift.iscsi.text.TextAssembly;
import io.sandrift.iscsi.text.TextLimits;
import io.sandrift.iscsi.text.TextPairs;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the response to an initiator's iSCSI text request, such as a discovery of targets, and
 * completes a future with its {@code key=value} pairs. The response may span many PDUs (RFC 7143
 * clause 11.10).
 */
final class TextExchange {

  private static final TextLimits LIMITS = new TextLimits(16 * 1024 * 1024, 200_000);

  private final TextAssembly text = new TextAssembly(LIMITS);
  private final CompletableFuture<TextPairs> outcome;

  TextExchange(CompletableFuture<TextPairs> outcome) {
    this.outcome = outcome;
  }

  /**
   * Adds a part of the response.
   *
   * @return whether another part must be requested
   */
  boolean receive(TextResponse response) {
    try {
      text.add(response.data());
      if (!response.last()) {
        return true;
      }
      outcome.complete(text.completeRepeating());
    } catch (MalformedTextException e) {
      outcome.completeExceptionally(
          new IOException("the target's answer can't be understood: " + e.getMessage(), e));
    }
    return false;
  }

  void fail(String reason) {
    outcome.completeExceptionally(new IOException(reason));
  }
}
