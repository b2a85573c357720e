package io.sandrift.volume.api.access;

import io.sandrift.volume.api.AnswerOf;
import java.time.Instant;

/** A temporary CHAP login, with which one command copies a volume. */
@AnswerOf({"POST /v1/volumes/{name}/access/pass"})
public record PassView(String initiator, String user, String secret, Instant expires) {

  @Override
  public String toString() {
    return "pass of " + initiator;
  }
}
