package io.sandrift.iscsi.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.sandrift.iscsi.codec.PduDecoder.Sender;
import io.sandrift.iscsi.pdu.Pdu;
import io.sandrift.load.Draws;
import java.util.List;
import org.junit.jupiter.api.Test;

class PduRoundTripTest {

  /** PDUs of one side, one after another. */
  record Stream(Sender sender, List<Pdu> pdus) {

    byte[] encode(Digests digests) {
      PduEncoder encoder = new PduEncoder();
      encoder.setDigests(digests);
      ByteBuf bytes = Unpooled.buffer();
      for (Pdu pdu : pdus) {
        int before = bytes.writerIndex();
        encoder.encode(bytes, pdu);
        assertThat(bytes.writerIndex() - before)
            .isEqualTo(encoder.sizeOf(pdu.data().readableBytes()));
      }
      return ByteBufUtil.getBytes(bytes);
    }

    void assertSame(List<Object> decoded) {
      assertThat(decoded).hasSameSizeAs(pdus);
      for (int i = 0; i < pdus.size(); i++) {
        AnyPdu.assertSame(pdus.get(i), (Pdu) decoded.get(i));
      }
    }
  }

  @Test
  void everyPduIsReadAsItWasWritten() {
    Draws.each(
        600,
        draw -> {
          Stream stream = stream(draw);
          Digests digests = digests(draw);
          try (DecodingChannel channel =
              new DecodingChannel(stream.sender(), DecodingChannel.MAX_DATA, digests)) {
            channel.receive(stream.encode(digests));
            stream.assertSame(channel.out());
          }
        });
  }

  @Test
  void aStreamMayBeSplitAnywhere() {
    Draws.each(
        60,
        draw -> {
          Stream stream = stream(draw);
          Digests digests = digests(draw);
          byte[] bytes = stream.encode(digests);
          for (int split = 0; split <= bytes.length; split++) {
            try (DecodingChannel channel =
                new DecodingChannel(stream.sender(), DecodingChannel.MAX_DATA, digests)) {
              channel.receive(bytes, 0, split);
              channel.receive(bytes, split, bytes.length - split);
              stream.assertSame(channel.out());
            }
          }
        });
  }

  @Test
  void aStreamMayComeByteByByte() {
    Draws.each(
        150,
        draw -> {
          Stream stream = stream(draw);
          Digests digests = digests(draw);
          byte[] bytes = stream.encode(digests);
          try (DecodingChannel channel =
              new DecodingChannel(stream.sender(), DecodingChannel.MAX_DATA, digests)) {
            for (int i = 0; i < bytes.length; i++) {
              channel.receive(bytes, i, 1);
            }
            stream.assertSame(channel.out());
          }
        });
  }

  @Test
  void aConnectionMayEndAnywhere() {
    Draws.each(
        100,
        draw -> {
          Stream stream = stream(draw);
          Digests digests = digests(draw);
          byte[] bytes = stream.encode(digests);
          for (int end = 0; end < bytes.length; end += 7) {
            try (DecodingChannel channel =
                new DecodingChannel(stream.sender(), DecodingChannel.MAX_DATA, digests)) {
              channel.receive(bytes, 0, end);
              assertThat(channel.out().size()).isLessThan(stream.pdus().size());
            }
          }
        });
  }

  private static Stream stream(Draws draw) {
    Sender sender = draw.oneOf(Sender.values());
    return new Stream(sender, draw.list(1, 4, () -> AnyPdu.of(sender, draw)));
  }

  private static Digests digests(Draws draw) {
    return new Digests(draw.aBoolean(), draw.aBoolean());
  }
}
