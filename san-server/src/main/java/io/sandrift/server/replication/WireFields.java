package io.sandrift.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.LinkId;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.replication.protocol.Range;
import io.sandrift.server.replication.protocol.RequestId;
import io.sandrift.server.replication.protocol.RequestIds;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.partition.PartitionState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the fields of messages and answers: big-endian, with lists and texts preceded by their
 * length. Reading invalid input throws {@link IllegalArgumentException} or {@link
 * IndexOutOfBoundsException}.
 */
final class WireFields {
  private WireFields() {}

  static void putText(ByteBuf out, String text) {
    out.writeShort(ByteBufUtil.utf8Bytes(text)).writeCharSequence(text, StandardCharsets.UTF_8);
  }

  static String text(ByteBuf in) {
    return in.readSlice(in.readUnsignedShort()).toString(StandardCharsets.UTF_8);
  }

  static <T> void putList(ByteBuf out, Collection<T> items, BiConsumer<ByteBuf, T> put) {
    out.writeInt(items.size());
    items.forEach(item -> put.accept(out, item));
  }

  static <T> List<T> list(ByteBuf in, Function<ByteBuf, T> item) {
    List<T> items = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      items.add(item.apply(in));
    }
    return items;
  }

  static void putPartition(ByteBuf out, PartitionId partition) {
    out.writeLong(partition.volume().value().getMostSignificantBits())
        .writeLong(partition.volume().value().getLeastSignificantBits())
        .writeInt(partition.number());
  }

  static PartitionId partition(ByteBuf in) {
    return new PartitionId(new VolumeId(new UUID(in.readLong(), in.readLong())), in.readInt());
  }

  static void putLink(ByteBuf out, LinkId link) {
    out.writeLong(link.since()).writeLong(link.number());
  }

  static LinkId link(ByteBuf in) {
    return new LinkId(in.readLong(), in.readLong());
  }

  static void putLinks(ByteBuf out, Map<PartitionId, LinkId> links) {
    out.writeInt(links.size());
    links.forEach(
        (partition, link) -> {
          putPartition(out, partition);
          putLink(out, link);
        });
  }

  static Map<PartitionId, LinkId> links(ByteBuf in) {
    Map<PartitionId, LinkId> links = new HashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      links.put(partition(in), link(in));
    }
    return links;
  }

  static void putRange(ByteBuf out, Range range) {
    out.writeLong(range.offset()).writeInt((int) range.length());
  }

  static Range range(ByteBuf in) {
    return new Range(in.readLong(), in.readInt());
  }

  /** Writes a view's depth, then its chain from the root on. */
  static void putView(ByteBuf out, View view) {
    putChain(out.writeByte(view.depth()), view);
  }

  private static void putChain(ByteBuf out, @Nullable View view) {
    if (view != null) {
      putChain(out, view.parent());
      out.writeLong(view.branch()).writeLong(view.from()).writeLong(view.to());
    }
  }

  static View view(ByteBuf in) {
    View view = null;
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      view = new View(in.readLong(), in.readLong(), in.readLong(), view);
    }
    if (view == null || !view.isWritable()) {
      throw new IllegalArgumentException("a write to " + view);
    }
    return view;
  }

  /** Writes an entry, with the epoch negated if it is blank. */
  static void putEntry(ByteBuf out, PartitionState entry) {
    out.writeLong(entry.isBlank() ? -entry.epoch() : entry.epoch());
    putList(out, entry.replicas(), WireFields::putServer);
    putList(out, entry.inSync(), WireFields::putServer);
  }

  static PartitionState entry(ByteBuf in) {
    long epoch = in.readLong();
    return new PartitionState(
        Math.abs(epoch), list(in, WireFields::server), list(in, WireFields::server), epoch < 0);
  }

  private static void putServer(ByteBuf out, ServerId server) {
    putText(out, server.value());
  }

  private static ServerId server(ByteBuf in) {
    return new ServerId(text(in));
  }

  static void putId(ByteBuf out, RequestId id) {
    putText(out, id.nexus());
    out.writeLong(id.epoch()).writeLong(id.number());
  }

  static RequestId id(ByteBuf in) {
    return new RequestId(text(in), in.readLong(), in.readLong());
  }

  static void putIds(ByteBuf out, RequestIds.Known ids) {
    out.writeLong(ids.since());
    putList(out, ids.ids(), WireFields::putId);
  }

  static RequestIds.Known ids(ByteBuf in) {
    return new RequestIds.Known(in.readLong(), list(in, WireFields::id));
  }
}
