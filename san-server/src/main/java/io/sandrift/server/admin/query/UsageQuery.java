package io.sandrift.server.admin.query;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.ServedVolumes;
import io.sandrift.server.hosting.ServedVolumes.Requests;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.store.index.Savings;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks each server how much space and how many sessions volumes have there, and how full its store
 * is. A server that doesn't answer within {@link #TIMEOUT} is reported as missing, with the reason.
 */
public final class UsageQuery {

  /** The most that a request waits for other servers. */
  public static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final Topic<Ids, Shares> VOLUMES =
      PeerQueries.topic("admin.volumes", Ids.class, Shares.class);
  private static final Topic<FigureQuery, Figures> USE =
      PeerQueries.topic("admin.use", FigureQuery.class, Figures.class);
  private static final Topic<StoreQuery, Store> STORE =
      PeerQueries.topic("admin.store", StoreQuery.class, Store.class);

  private final ServerStatus status;
  private final ServedVolumes served;
  private final PeerQueries peers;

  /**
   * One server's share of a volume.
   *
   * @param extentBytes the size of its extents, written or not
   * @param missing why it isn't known; empty if it is
   */
  public record Share(
      long allocatedBytes,
      long extentBytes,
      Savings savings,
      int sessions,
      Requests requests,
      boolean isOnline,
      String missing) {}

  public enum Figure {
    ALLOCATED_BYTES,
    SESSIONS
  }

  /**
   * One server's store.
   *
   * @param deadDisks null unless the disks were asked for
   * @param diskNotes likewise
   * @param damage in words; empty if there is none
   */
  public record Store(
      @Nullable List<String> deadDisks,
      @Nullable List<String> diskNotes,
      long capacityBytes,
      long allocatedBytes,
      int sessions,
      String damage) {}

  /**
   * @param disks null to leave the disks out
   */
  record StoreQuery(@Nullable Boolean disks) {}

  record Ids(List<String> ids) {}

  /** A {@link Share} as it is sent. */
  record SentShare(
      long allocatedBytes,
      long extentBytes,
      long plainBytes,
      long storedBytes,
      int sessions,
      long localRequests,
      long requests,
      boolean online) {
    static final SentShare NONE = new SentShare(0, 0, 0, 0, 0, 0, 0, false);
  }

  /** One server's shares of the volumes that were asked for. */
  record Shares(@JsonValue Map<String, SentShare> byVolume) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Shares {}
  }

  record FigureQuery(Figure figure) {}

  /** Each volume's id, followed by its figure. */
  record Figures(@JsonValue List<Object> pairs) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Figures {}
  }

  /** Also registers the handler for other servers' queries. */
  public UsageQuery(
      ServerStatus status, ServedVolumes served, Supplier<List<Volume>> all, PeerQueries peers) {
    this.status = Objects.requireNonNull(status);
    this.served = Objects.requireNonNull(served);
    this.peers = Objects.requireNonNull(peers);
    peers.serve(VOLUMES, (from, question) -> volumes(question));
    peers.serve(STORE, (from, question) -> store(question));
    serveUse(all);
  }

  /** Registers the handler for other servers' {@link #ofAll} queries. */
  private void serveUse(Supplier<List<Volume>> volumes) {
    peers.serve(
        USE,
        (from, question) -> {
          List<Object> pairs = new ArrayList<>();
          Figure figure = question.figure();
          for (Volume volume : volumes.get()) {

            long value =
                figure == Figure.SESSIONS ? served.sessions(volume) : served.allocatedBytes(volume);
            if (value > 0) {
              pairs.add(volume.id().toString());
              pairs.add(value);
            }
          }
          return new Figures(pairs);
        });
  }

  /** One figure of all volumes, to sort by. Leaves out zeros, and servers that are silent. */
  public Map<VolumeId, Long> ofAll(Figure figure) {
    Map<VolumeId, Long> sums = new HashMap<>();
    for (Figures figures :
        GatheredReplies.ask(status, peers, USE, new FigureQuery(figure)).views()) {
      List<Object> pairs = figures.pairs();
      for (int i = 0; i < pairs.size(); i += 2) {
        sums.merge(
            VolumeId.parse((String) pairs.get(i)),
            ((Number) pairs.get(i + 1)).longValue(),
            Long::sum);
      }
    }
    return sums;
  }

  /** Every member's share of one volume, by server. */
  public Map<ServerId, Share> of(VolumeId volume) {
    Map<ServerId, Share> shares = new LinkedHashMap<>();
    Ids question = new Ids(List.of(volume.toString()));
    peers
        .askAll(status.running(), VOLUMES, question, TIMEOUT)
        .forEach((server, reply) -> shares.put(server, share(reply, volume)));
    return shares;
  }

  /** The usage of each of these volumes, summed over the servers that answer. */
  public Map<VolumeId, Share> totals(Collection<VolumeId> volumes) {
    Ids question = new Ids(Views.texts(volumes));
    Map<ServerId, PeerQueries.Reply<Shares>> replies =
        peers.askAll(status.running(), VOLUMES, question, TIMEOUT);
    Map<VolumeId, Share> totals = new LinkedHashMap<>();
    for (VolumeId id : volumes) {
      totals.put(id, total(replies.values().stream().map(reply -> share(reply, id)).toList()));
    }
    return totals;
  }

  /** Every member's store, sessions and dead disks, by server. */
  public Map<ServerId, PeerQueries.Reply<Store>> stores() {
    return peers.askAll(status.running(), STORE, new StoreQuery(true), TIMEOUT);
  }

  /** The space of those of these servers that answer. */
  public Map<ServerId, ServerStatus.StoreSpace> spaceAt(Collection<ServerId> servers) {
    List<ServerId> asked = status.running().stream().filter(servers::contains).toList();
    Map<ServerId, ServerStatus.StoreSpace> spaces = new LinkedHashMap<>();
    peers
        .askAll(asked, STORE, new StoreQuery(null), TIMEOUT)
        .forEach(
            (server, reply) -> {
              Store store = reply.view();
              if (store != null) {
                spaces.put(
                    server,
                    new ServerStatus.StoreSpace(store.capacityBytes(), store.allocatedBytes()));
              }
            });
    return spaces;
  }

  public static Share total(Collection<Share> shares) {
    long bytes = 0;
    long extentBytes = 0;
    Savings savings = Savings.NONE;
    int sessions = 0;
    Requests requests = Requests.NONE;
    boolean isOnline = false;
    List<String> missing = new ArrayList<>();
    for (Share share : shares) {
      bytes += share.allocatedBytes();
      extentBytes += share.extentBytes();
      savings = savings.plus(share.savings());
      sessions += share.sessions();
      requests = requests.plus(share.requests());
      isOnline |= share.isOnline();
      if (!share.missing().isEmpty()) {
        missing.add(share.missing());
      }
    }
    return new Share(
        bytes, extentBytes, savings, sessions, requests, isOnline, String.join("; ", missing));
  }

  private Shares volumes(Ids question) {
    Map<String, SentShare> shares = new LinkedHashMap<>();
    for (String text : question.ids()) {
      VolumeId id = VolumeId.parse(text);
      ServedVolumes.Served here = served.served(id);
      Savings savings = served.savings(id);
      shares.put(
          text,
          new SentShare(
              here.allocatedBytes(),
              served.extentBytes(id),
              savings.plainBytes(),
              savings.storedBytes(),
              here.sessions(),
              here.requests().local(),
              here.requests().all(),
              here.online()));
    }
    return new Shares(shares);
  }

  private Store store(StoreQuery question) {
    ServerStatus.StoreSpace space = status.store();
    boolean hasDisks = question.disks() != null;
    return new Store(
        hasDisks ? status.deadDisks() : null,
        hasDisks ? status.diskNotes() : null,
        space.capacityBytes(),
        space.allocatedBytes(),
        status.sessions(),
        status.damage().orElse(""));
  }

  private static Share share(PeerQueries.Reply<Shares> reply, VolumeId volume) {
    Shares view = reply.view();
    if (view == null) {
      return new Share(0, 0, Savings.NONE, 0, Requests.NONE, false, reply.missing());
    }
    SentShare share = view.byVolume().getOrDefault(volume.toString(), SentShare.NONE);
    return new Share(
        share.allocatedBytes(),
        share.extentBytes(),
        new Savings(share.plainBytes(), share.storedBytes()),
        share.sessions(),
        new Requests(share.localRequests(), share.requests()),
        share.online(),
        "");
  }
}
