package io.sandrift.server.iscsi.access;

import static io.sandrift.load.ensemble.ZnodeRequests.code;
import static io.sandrift.load.ensemble.ZnodeRequests.expecting;
import static io.sandrift.load.ensemble.ZnodeRequests.send;

import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.iscsi.text.InitiatorPattern;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.login.Credentials;
import io.sandrift.volume.cache.ZnodeWatch;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.KeeperException.Code;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the access lists of all volumes, and decides from them who may log in and how they must
 * authenticate.
 *
 * <p>Each list is at {@code /sandrift/access/<volume id>} in ZooKeeper, and is changed by
 * compare-and-set. Logins are checked against a copy in memory, without waiting, even while
 * ZooKeeper is unreachable. Safe for all threads; changes block on ZooKeeper.
 */
public final class AccessLists implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(AccessLists.class);
  private static final String ROOT = ZnodeTree.ACCESS.path();

  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

  private final CuratorFramework zookeeper;
  private final SecretCipher cipher;
  private final CopyPasses unsalted;
  private final Supplier<Set<String>> issuers;
  private final AccessList unlisted;
  private final ZnodeWatch watch;

  /** Makes changes only. There may be thousands of lists, so {@link #watch} reads them in bulk. */
  private final ZnodeTable<AccessList> table;

  private final Map<VolumeId, AccessList> lists = new ConcurrentHashMap<>();

  private volatile CopyPasses passes;

  /**
   * @param zookeeper started by the caller, and closed by it after this
   * @param clusterSecret a secret shared only by the servers
   * @param isOpen whether a volume without a list is open to all initiators
   */
  public AccessLists(CuratorFramework zookeeper, byte[] clusterSecret, boolean isOpen) {
    this(zookeeper, clusterSecret, isOpen, Set::of);
  }

  /**
   * @param issuers the hashes of the admin tokens whose passes are valid now; must not block
   */
  public AccessLists(
      CuratorFramework zookeeper,
      byte[] clusterSecret,
      boolean isOpen,
      Supplier<Set<String>> issuers) {
    this.issuers = issuers;
    this.zookeeper = Objects.requireNonNull(zookeeper);
    this.cipher = new SecretCipher(clusterSecret);
    this.unsalted = new CopyPasses(clusterSecret, InstantSource.system());
    this.passes = unsalted;
    this.unlisted = isOpen ? AccessList.OPEN : AccessList.CLOSED;
    this.watch = new ZnodeWatch(zookeeper, List.of(ROOT, PassSalt.PATH), new Reader());
    this.table =
        ZnodeTable.beneath(
            zookeeper,
            ROOT,
            new ZnodeTable.Format<>(
                AccessListJson::encode,
                znode -> AccessListJson.decode(znode.getData()),
                AccessLists::failure));
  }

  private static CatalogException failure(String message, Exception cause) {
    return cause instanceof ZnodeTable.TooLargeException
        ? new CatalogRefusedException(
            "the volume's access list is full: "
                + cause.getMessage()
                + "; tie its CHAP users to fewer initiators, of which one with * at its end stands for many",
            cause)
        : CatalogException.ofTable(message, cause);
  }

  /**
   * Reads all lists, and follows them from then on. Initiators that are refused don't retry, so the
   * portals open only after this.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public void start() {
    watch.load();
  }

  /**
   * Returns when all earlier changes have been read.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public void catchUp() {
    watch.catchUp(CATCH_UP_TIMEOUT);
  }

  /** Completes when all earlier changes have been read. Doesn't block, and has no timeout. */
  public CompletableFuture<Void> caughtUp() {
    return watch.catchUpWith(ROOT);
  }

  /**
   * Reads one list, which is then no older than anything that this server has read or written.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public void reread(VolumeId volume) {
    watch.reread(ROOT + "/" + volume, CATCH_UP_TIMEOUT);
  }

  /** The volume's list, or the default for a volume without one. */
  public AccessList of(VolumeId volume) {
    return lists.getOrDefault(volume, unlisted);
  }

  /** Whether this initiator may see and use the volume, by its list or by a pass. Doesn't block. */
  public boolean admits(VolumeId volume, String initiator, InetAddress from) {
    return admits(volume, of(volume), initiator, from);
  }

  /** Whether the volume would admit this initiator if it had that list. Doesn't block. */
  public boolean admits(VolumeId volume, AccessList list, String initiator, InetAddress from) {
    return !isRevokedPass(initiator)
        && (list.admits(initiator, from) || passes.isFor(volume, initiator));
  }

  /** Whether {@code access.open} decides if the volume admits this initiator. Doesn't block. */
  public boolean admitsBySetting(VolumeId volume, String initiator) {
    return !lists.containsKey(volume) && !isPass(volume, initiator);
  }

  /** Whether {@code chap.user} decides how this initiator authenticates. Doesn't block. */
  public boolean authenticatesBySetting(VolumeId volume, String initiator) {
    return of(volume).usersFor(initiator).isEmpty() && !isPass(volume, initiator);
  }

  /** Whether the name is that of a pass whose issuer's token has ended. Doesn't block. */
  public boolean isRevokedPass(String initiator) {
    return CopyPasses.isRevoked(initiator, issuers);
  }

  /** Whether the initiator's name is that of a pass for the volume. Doesn't block. */
  public boolean isPass(VolumeId volume, String initiator) {
    return passes.isFor(volume, initiator);
  }

  /**
   * Lets one command in to copy the volume, for an hour or two, whatever its list says.
   *
   * @param initiator the name of the command's earlier pass; empty for its first one
   * @param issuer the hash of the admin token with which the pass ends; null for none
   * @throws IllegalArgumentException if the name is of no pass for this volume
   */
  public CopyPass pass(VolumeId volume, String initiator, @Nullable String issuer) {
    return initiator.isEmpty()
        ? passes.begin(volume, issuer)
        : passes.renew(volume, initiator, issuer);
  }

  /**
   * The authentication that an initiator of the volume must pass. Doesn't block.
   *
   * @param initiator its name
   * @param usual applies if the volume has no CHAP users of its own
   * @return null if the secrets can't be read: nobody may log in then
   */
  public @Nullable Authentication authentication(
      VolumeId volume, String initiator, Authentication usual) {
    return authentication(volume, of(volume), initiator, usual);
  }

  /** The authentication that the volume would require if it had that list. Doesn't block. */
  public @Nullable Authentication authentication(
      VolumeId volume, AccessList list, String initiator, Authentication usual) {
    if (passes.isFor(volume, initiator)) {
      return passes.authentication(volume, initiator);
    }
    Map<String, String> users = list.usersFor(initiator);
    return users.isEmpty() ? usual : chap(volume, list, users);
  }

  /**
   * Whether a login with the credentials of an earlier one would pass the volume's authentication
   * if it had that list. The holder of a pass always does, because it renews its secret. Decrypts
   * only one user's secret, since every listing of sessions asks. Doesn't block.
   */
  public boolean accepts(
      VolumeId volume, AccessList list, Credentials earlier, Authentication usual) {
    if (passes.isFor(volume, earlier.initiator())) {
      return true;
    }
    Map<String, String> users = list.usersFor(earlier.initiator());
    if (users.isEmpty()) {
      return earlier.wouldPass(usual);
    }
    String user = earlier.user();
    String sealed = user == null ? null : users.get(user);
    Authentication needed = sealed == null ? null : chap(volume, list, Map.of(user, sealed));
    return needed != null && earlier.wouldPass(needed);
  }

  /**
   * The credentials of the CHAP users of this name, one for each volume. Needed for an initiator
   * that authenticates before it names its volume. Doesn't block.
   */
  public List<Authentication.Chap> chapUsers(String name) {
    List<Authentication.Chap> found = new ArrayList<>();
    lists.forEach(
        (volume, list) -> {
          String sealed = list.chapUsers().get(name);
          Authentication.Chap chap =
              sealed == null ? null : chap(volume, list, Map.of(name, sealed));
          if (chap != null) {
            found.add(chap);
          }
        });
    return found;
  }

  private Authentication.@Nullable Chap chap(
      VolumeId volume, AccessList list, Map<String, String> users) {
    try {
      List<ChapCredentials> initiators = new ArrayList<>();
      for (Map.Entry<String, String> user : users.entrySet()) {
        String secret = cipher.open(user.getValue(), purpose(volume, user.getKey(), false));
        initiators.add(new ChapCredentials(user.getKey(), ChapSecret.of(secret)));
      }
      AccessList.Mutual mutual = list.mutual();
      return new Authentication.Chap(
          initiators,
          mutual == null
              ? null
              : new ChapCredentials(
                  mutual.name(),
                  ChapSecret.of(
                      cipher.open(mutual.sealed(), purpose(volume, mutual.name(), true)))),
          list.tied());
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      log.error(
          "The CHAP secrets of volume {} can't be read ({}); was the cluster's secret changed?",
          volume,
          e.toString());
      return null;
    }
  }

  /** Creates a volume in one transaction with an access list that admits everybody, or nobody. */
  public VolumeCatalog.Creation createWithList(
      boolean isOpen, Function<CompanionZnodes, VolumeCatalog.Creation> making) {
    return create(AccessList.CLOSED.opened(isOpen), making);
  }

  /** Creates a standby volume, whose list then {@linkplain #inherit follows} that of its source. */
  public VolumeCatalog.Creation createInheriting(
      boolean isOpen, Function<CompanionZnodes, VolumeCatalog.Creation> making) {
    return create(AccessList.CLOSED.inheriting(isOpen), making);
  }

  /**
   * Closes or opens a standby volume as its source is, unless an administrator has chosen either. A
   * volume with rules or users of its own is never opened.
   */
  public void inherit(VolumeId volume, boolean isOpen, Precondition isStandby) {
    UnaryOperator<AccessList> following =
        list -> list.isInherited() && (list.isBare() || !isOpen) ? list.inheriting(isOpen) : list;
    AccessList known = lists.get(volume);
    if (known != null && following.apply(known).equals(known)) {
      return;
    }
    Znodes.retrying(
        "change an access list",
        () -> {
          List<CuratorOp> operations = new ArrayList<>(isStandby.checks());
          operations.addAll(table.operations(volume.toString(), changing(following)));
          Znodes.commit(zookeeper, operations);
          return true;
        });
    reread(volume);
  }

  /** Lets an existing volume {@linkplain #inherit follow} a source from now on. */
  public void startInheriting(VolumeId volume) {
    change(volume, list -> list.inheriting(list.isOpen()));
  }

  private UnaryOperator<Optional<AccessList>> changing(UnaryOperator<AccessList> change) {
    return before ->
        Optional.of(change.apply(before.orElse(unlisted.inheriting(unlisted.isOpen()))));
  }

  private VolumeCatalog.Creation create(
      AccessList first, Function<CompanionZnodes, VolumeCatalog.Creation> making) {
    byte[] list = AccessListJson.encode(first);
    VolumeCatalog.Creation creation =
        making.apply(
            id -> {
              Znodes.makeParent(zookeeper, ROOT);
              return List.of(zookeeper.transactionOp().create().forPath(ROOT + "/" + id, list));
            });
    reread(creation.volume().id());
    return creation;
  }

  /** Creates a copy of a volume, which must be no way around the access list of its source. */
  public VolumeCatalog.Creation createCopy(
      boolean isSourceGuarded, Function<CompanionZnodes, VolumeCatalog.Creation> making) {
    return isSourceGuarded ? createWithList(false, making) : making.apply(CompanionZnodes.NONE);
  }

  /**
   * Changes a volume's list.
   *
   * @param change may be called more than once
   * @throws IllegalArgumentException from the change
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public AccessList change(VolumeId volume, UnaryOperator<AccessList> change) {
    AccessList changed = table.update(volume.toString(), changing(change)).orElseThrow();
    reread(volume);
    return changed;
  }

  /**
   * The change that sets or removes a CHAP user of the volume's initiators, or the target's own
   * name.
   *
   * @param secret null to remove it
   * @param isTarget whether these are the target's credentials for mutual CHAP
   * @throws IllegalArgumentException if the secret can't be used
   */
  public UnaryOperator<AccessList> chapChange(
      VolumeId volume, String name, @Nullable String secret, boolean isTarget) {
    if (secret == null) {
      return list -> isTarget ? list.withMutual(null) : list.withUser(name, null);
    }
    String sealed = sealed(volume, name, secret, isTarget);
    return list ->
        isTarget
            ? list.withMutual(new AccessList.Mutual(name, sealed))
            : list.withUser(name, sealed);
  }

  /**
   * The change that sets a CHAP user of the volume's initiators, and who may be that user. The
   * change fails if there is neither a secret nor such a user.
   *
   * @param secret null to leave it as it is
   * @param initiators the only initiators that may authenticate as the user; empty for all
   * @throws IllegalArgumentException if the secret can't be used
   */
  public UnaryOperator<AccessList> chapChange(
      VolumeId volume, String name, @Nullable String secret, List<InitiatorPattern> initiators) {
    String sealed = secret == null ? null : sealed(volume, name, secret, false);
    return list -> (sealed == null ? list : list.withUser(name, sealed)).withTie(name, initiators);
  }

  /**
   * Attaches a host, or finds it attached already.
   *
   * @param secret null leaves an existing attachment's secret as it is
   * @throws AttachmentConflict if another attachment is in the way
   * @throws IllegalArgumentException if the secret can't be used
   */
  public Attachment attach(VolumeId volume, Attachment wanted, @Nullable String secret) {
    AccessList changed =
        change(
            volume,
            list -> {
              String user = list.attachments().ofHost(wanted.host()).orElse(wanted).chapUser();
              Attachment complete =
                  secret == null ? wanted : wanted.withSecret(sealed(volume, user, secret, false));
              return list.attached(all -> all.with(complete));
            });
    return changed.attachments().ofHost(wanted.host()).orElseThrow();
  }

  /** The attachment that has this CHAP secret, even if it is being detached. Doesn't block. */
  public Optional<Attachment> attachmentWith(VolumeId volume, String secret) {
    return of(volume).attachments().all().stream()
        .filter(each -> hasSecret(volume, each, secret))
        .findAny();
  }

  /** Whether this is the attachment's CHAP secret. Doesn't block. */
  public boolean hasSecret(VolumeId volume, Attachment attachment, String secret) {
    String sealed = attachment.sealedSecret();
    try {
      return sealed != null
          && ChapSecret.of(secret)
              .equals(
                  ChapSecret.of(
                      cipher.open(sealed, purpose(volume, attachment.chapUser(), false))));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return false;
    }
  }

  /**
   * Asks ZooKeeper itself whether the volume's attachments admit this initiator. A login asks after
   * it has its epoch. So either this sees an attachment begin or end, or the fence that follows
   * sees the epoch. Doesn't block.
   *
   * @return whether the initiator may write; fails if it isn't admitted, or nobody can tell
   */
  public CompletableFuture<Boolean> confirmLogin(VolumeId volume, String initiator) {
    return send(zookeeper::getData, ROOT + "/" + volume)
        .thenApply(expecting(Code.OK, Code.NONODE))
        .thenApply(read -> mayWrite(volume, listIn(read), initiator));
  }

  /**
   * Asks ZooKeeper itself whether the volume has an {@link ImportMark} that keeps this initiator
   * out. It is called like {@link #confirmLogin}, and so makes a mark a fence: the copy in memory
   * may be behind. Logins to snapshots don't ask.
   */
  public CompletableFuture<Boolean> confirmAgainstMark(VolumeId volume, String initiator) {
    return ImportMarks.fetch(zookeeper, volume)
        .thenApply(
            mark -> mark.map(its -> MarkRules.access(its, initiator, isPass(volume, initiator))))
        .thenApply(
            access ->
                switch (access.orElse(MarkRules.Access.WRITE)) {
                  case NONE -> throw new UnavailableException("the volume is closed to hosts");
                  case READ -> false;
                  case WRITE -> true;
                });
  }

  private static AccessList listIn(CuratorEvent read) {
    try {
      return code(read) == Code.NONODE ? AccessList.OPEN : AccessListJson.decode(read.getData());
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private boolean mayWrite(VolumeId volume, AccessList list, String initiator) {
    Attachments attachments = list.attachments();
    if (passes.isFor(volume, initiator)) {
      return attachments.exclusive().isEmpty();
    }
    if (list.isBare() && !list.isOpen()) {
      // This server's copy of the list may be behind.
      throw new UnavailableException("the volume is closed");
    }
    if (attachments.isEmpty() && AttachmentName.idOf(initiator).isEmpty()) {
      return true;
    }
    return !attachments
        .admitting(initiator)
        .orElseThrow(() -> new UnavailableException("the volume's attachments keep it out now"))
        .readOnly();
  }

  private String sealed(VolumeId volume, String name, String secret, boolean isTarget) {
    ChapSecret checked = new ChapCredentials(name, ChapSecret.of(secret)).secret();
    requireOthersDiffer(checked, isTarget);
    return cipher.seal(secret, purpose(volume, name, isTarget));
  }

  /** Removes the access list of a deleted volume. */
  public void remove(VolumeId volume) {
    table.delete(volume.toString());
    lists.remove(volume);
  }

  @Override
  public void close() {
    watch.close();
  }

  /**
   * With one secret for both directions anywhere, an attacker could have the one side answer the
   * other's challenge (RFC 7143 clause 9.2.1).
   */
  private void requireOthersDiffer(ChapSecret secret, boolean isTarget) {
    lists.forEach(
        (volume, list) -> {
          try {
            if (isTarget) {
              for (Map.Entry<String, String> user : list.chapUsers().entrySet()) {
                refuseSame(
                    secret, cipher.open(user.getValue(), purpose(volume, user.getKey(), false)));
              }
            } else if (list.mutual() != null) {
              AccessList.Mutual mutual = list.mutual();
              refuseSame(
                  secret, cipher.open(mutual.sealed(), purpose(volume, mutual.name(), true)));
            }
          } catch (GeneralSecurityException e) {
            log.warn("A CHAP secret of volume {} can't be read: {}", volume, e.toString());
          }
        });
  }

  private static void refuseSame(ChapSecret secret, String other) {
    if (secret.equals(ChapSecret.of(other))) {
      throw new IllegalArgumentException(
          "the CHAP secrets of initiators and of targets must all differ; choose another at"
              + " random");
    }
  }

  private void take(ChildData node) {
    if (node.getPath().equals(ROOT)) {
      return;
    }
    if (node.getPath().equals(PassSalt.PATH)) {
      passes = unsalted.salted(node.getData());
      return;
    }
    try {
      VolumeId volume = VolumeId.parse(node.getPath().substring(ROOT.length() + 1));
      try {
        lists.put(volume, AccessListJson.decode(node.getData()));
      } catch (IOException | IllegalArgumentException e) {
        log.error("{} can't be read ({}); nobody may use the volume", node.getPath(), e.toString());
        lists.put(volume, AccessList.CLOSED);
      }
    } catch (IllegalArgumentException e) {
      log.warn("Ignoring {}: {}", node.getPath(), e.getMessage());
    }
  }

  /** Reads many lists with each request. */
  private final class Reader implements ZnodeWatch.Reader {

    @Override
    public void readAll() {
      Set<String> paths = new HashSet<>(Set.of(PassSalt.PATH));
      lists.keySet().forEach(volume -> paths.add(ROOT + "/" + volume));
      Znodes.children(zookeeper, ROOT).forEach(child -> paths.add(ROOT + "/" + child));
      read(paths);
    }

    @Override
    public void read(Collection<String> paths) {
      Set<String> gone = new HashSet<>(paths);
      Znodes.forEach(
          zookeeper,
          List.copyOf(paths),
          znode -> {
            gone.remove(znode.getPath());
            take(znode);
          });
      for (String path : gone) {
        try {
          lists.remove(VolumeId.parse(ZKPaths.getNodeFromPath(path)));
        } catch (IllegalArgumentException e) {
          log.debug("{} was no volume's list", path);
        }
      }
    }

    @Override
    public boolean isPaced(String path) {
      return false;
    }

    @Override
    public Duration pause() {
      return Duration.ZERO;
    }
  }

  private static String purpose(VolumeId volume, String name, boolean isTarget) {
    return volume + (isTarget ? "/target/" : "/initiator/") + name;
  }
}
