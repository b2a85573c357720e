package io.sandrift.server.mirroring.link;

import io.sandrift.load.json.Json;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.backup.format.Zstd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Encodes the link's requests as JSON, and its answers with zstd behind their length. An answer's
 * checksum covers its request too, so that neither a damaged request nor the answer to another one
 * can put wrong data into a standby.
 */
public final class LinkCodec {

  public static final String CHECKSUM_HEADER = "Sandrift-Checksum";

  private LinkCodec() {}

  public static <Q> Q decodeRequest(LinkCall<Q, ?> call, byte[] request) {
    try {
      return Json.read(request, call.request());
    } catch (IOException e) {
      // The parser's own message may quote a secret.
      String reason =
          e.getCause() instanceof MirrorException refusal ? ": " + refusal.getMessage() : "";
      throw new MirrorException(
          MirrorException.Reason.INVALID, "the request is malformed" + reason, e);
    }
  }

  public static byte[] encodeAnswer(Object answer) {
    byte[] plain = answer instanceof byte[] bytes ? bytes : Json.bytes(answer);
    byte[] packed = Zstd.pack(plain);
    return ByteBuffer.allocate(Integer.BYTES + packed.length)
        .putInt(plain.length)
        .put(packed)
        .array();
  }

  static <A> A decodeAnswer(LinkCall<?, A> call, byte[] answer) throws IOException {
    int length = answer.length < Integer.BYTES ? -1 : ByteBuffer.wrap(answer).getInt();
    if (length < 0 || length > call.maxAnswerBytes()) {
      throw new IOException("its length is invalid");
    }
    byte[] plain =
        Zstd.unpack(Arrays.copyOfRange(answer, Integer.BYTES, answer.length), length)
            .orElseThrow(() -> new IOException("it can't be unpacked"));
    return call.answer().isInstance(plain)
        ? call.answer().cast(plain)
        : Json.read(plain, call.answer());
  }

  public static String checksum(byte[] request, byte[] answer) {
    CRC32C sum = new CRC32C();
    sum.update(request);
    sum.update(answer);
    return Long.toHexString(sum.getValue());
  }
}
