package io.sandrift.load.ensemble;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.curator.framework.api.BackgroundCallback;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.api.Pathable;
import org.apache.curator.retry.BoundedExponentialBackoffRetry;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ZKConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings for connecting to a cluster's ZooKeeper ensemble. It creates the Curator clients,
 * and sets the access lists of the cluster's znodes.
 *
 * @param connectString host:port of its members with commas, then a path if the cluster's znodes
 *     are to lie below one
 * @param tls the TLS settings; null for unencrypted connections
 * @param identity the ZooKeeper identity; null for anonymous access, which leaves all znodes open
 * @param isOpen whether znodes stay open to all clients even with an identity
 * @param fallback if the connect string names the member on this machine, the other members; null
 *     for an external ensemble
 */
public record Ensemble(
    String connectString,
    @Nullable Tls tls,
    @Nullable Identity identity,
    boolean isOpen,
    @Nullable Supplier<List<InetSocketAddress>> fallback) {

  /** The parent of all the cluster's znodes. */
  public static final String ROOT = "/sandrift";

  private static final Logger log = LoggerFactory.getLogger(Ensemble.class);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(60);
  private static final int WHO_AM_I_ATTEMPTS = 5;

  /**
   * The maximum size of a response. The client's default is 1 MiB, which the names of 26,000 znodes
   * exceed; ZooKeeper's server sends responses of any length.
   */
  private static final int MAX_ANSWER_BYTES = 256 << 20;

  /** Maximum number of concurrent access list requests. */
  private static final int MAX_CONCURRENT_REQUESTS = 1000;

  private static final int LONG_LIST = 200;

  /** An ensemble whose members are all in the connect string. */
  public Ensemble(
      String connectString, @Nullable Tls tls, @Nullable Identity identity, boolean isOpen) {
    this(connectString, tls, identity, isOpen, null);
  }

  /** An ensemble without authentication. */
  public static Ensemble at(String connectString) {
    return new Ensemble(connectString, null, null, false);
  }

  /**
   * A client, to be started and closed by the caller.
   *
   * @param sessionTimeout silence after which ZooKeeper considers this process dead
   */
  public CuratorFramework client(Duration sessionTimeout) {
    return client(connectString, sessionTimeout, null);
  }

  /** A client that connects only through that gate. */
  public CuratorFramework client(Duration sessionTimeout, ConnectionGate gate) {
    return client(connectString, sessionTimeout, gate);
  }

  private CuratorFramework client(
      String address, Duration sessionTimeout, @Nullable ConnectionGate gate) {
    ZKClientConfig configuration = new ZKClientConfig();
    configuration.setProperty(ZKConfig.JUTE_MAXBUFFER, Integer.toString(MAX_ANSWER_BYTES));
    CuratorFrameworkFactory.Builder builder =
        CuratorFrameworkFactory.builder()
            .connectString(address)
            .sessionTimeoutMs((int) sessionTimeout.toMillis())
            .connectionTimeoutMs((int) CONNECT_TIMEOUT.toMillis())
            .retryPolicy(new BoundedExponentialBackoffRetry(50, 1000, 10))
            .zookeeperFactory(new OrderedEventsZooKeeperFactory(fallback, gate, this::authenticate))
            .ensembleTracker(fallback == null)
            .zkClientConfig(configuration)
            .aclProvider(new FixedAclProvider(accessList()));
    if (tls != null) {
      tls.applyTo(configuration);
    }
    boolean isSasl = false;
    if (identity != null) {
      isSasl = identity.scheme() == Identity.Scheme.SASL;
      if (isSasl) {
        useSasl(configuration, identity);
      } else {
        builder.authorization(identity.scheme().wireName(), identity.authData());
      }
    }
    configuration.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, Boolean.toString(isSasl));
    return builder.build();
  }

  private void authenticate(ZooKeeper handle) {
    if (identity != null && identity.scheme() == Identity.Scheme.DIGEST) {
      handle.addAuthInfo(identity.scheme().wireName(), identity.authData());
    }
  }

  private static void useSasl(ZKClientConfig configuration, Identity identity) {
    configuration.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, JaasSection.install(identity));
    // ZooKeeper counts MD5 as unfit for FIPS mode, which it is in unless told otherwise.
    configuration.setProperty("zookeeper.fips-mode", "false");
    // Only Kerberos needs it. Left to itself, the client asks DNS for the name of the member's
    // address, and then wants the member's certificate to be for that name.
    configuration.setProperty(ZKClientConfig.ZOOKEEPER_SERVER_PRINCIPAL, "unused");
  }

  /** The access list of the cluster's znodes. */
  public List<ACL> accessList() {
    return identity == null || isOpen ? Ids.OPEN_ACL_UNSAFE : identity.exclusiveAcl();
  }

  /**
   * Prepares ZooKeeper for a server. It creates the path of the connect string, checks that
   * ZooKeeper knows our identity, and corrects the access list of every znode of the cluster,
   * including those created under other settings. Sends a request for each znode, and blocks.
   *
   * @param client connected
   * @throws EnsembleException if ZooKeeper authenticates this process as another user, or denies
   *     access to znodes
   */
  public void prepareAccess(CuratorFramework client) throws EnsembleException {
    prepareAccess(client, Integer.MAX_VALUE);
  }

  /**
   * Like {@link #prepareAccess}, for a process that has called that with these settings before, and
   * has used no others since. Unless an access list turns out wrong, it skips long lists of znodes,
   * such as thousands of volumes.
   */
  public void recheckAccess(CuratorFramework client) throws EnsembleException {
    prepareAccess(client, LONG_LIST);
  }

  private void prepareAccess(CuratorFramework client, int mostChildren) throws EnsembleException {
    try {
      if (client.checkExists().forPath("/") == null) {
        makePath();
      }
      if (identity == null) {
        requireReadable(client);
      } else {
        requireKnown(client, identity);
        if (setAccess(client, mostChildren) > 0 && mostChildren < Integer.MAX_VALUE) {
          setAccess(client, Integer.MAX_VALUE);
        }
      }
    } catch (KeeperException.AuthFailedException e) {
      throw new EnsembleException(
          "ZooKeeper at "
              + connectString
              + " doesn't accept "
              + identity
              + "; is the password the one of its JAAS configuration, and fips-mode=false in its"
              + " zoo.cfg?",
          e);
    } catch (KeeperException.InvalidACLException e) {
      throw new EnsembleException(
          "ZooKeeper at "
              + connectString
              + " can't restrict znodes to "
              + identity
              + "; set authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider"
              + " in its zoo.cfg",
          e);
    } catch (KeeperException.NoAuthException e) {
      throw new EnsembleException(
          "znode "
              + e.getPath()
              + " of the ZooKeeper at "
              + connectString
              + " is not for "
              + (identity == null ? "everybody" : identity)
              + "; all servers of a cluster need the same zookeeper.user and password",
          e);
    } catch (EnsembleException e) {
      throw e;
    } catch (Exception e) {
      ZnodeRequests.keepInterrupt(e);
      throw new EnsembleException("ZooKeeper at " + connectString + " doesn't answer: " + e, e);
    }
  }

  /** A client below the path can't make the path itself. */
  private void makePath() throws Exception {
    int slash = connectString.indexOf('/');
    try (CuratorFramework above =
        client(connectString.substring(0, slash), CONNECT_TIMEOUT, null)) {
      above.start();
      above.create().creatingParentsIfNeeded().forPath(connectString.substring(slash));
    } catch (KeeperException.NodeExistsException e) {
      // Another server has made it at the same time.
    }
  }

  private static void requireReadable(CuratorFramework client) throws Exception {
    try {
      client.getData().forPath(ROOT);
    } catch (KeeperException.NoNodeException e) {
      // The first server makes it.
    }
  }

  private void requireKnown(CuratorFramework client, Identity identity) throws Exception {
    for (int i = 0; i < WHO_AM_I_ATTEMPTS; i++) {
      // Waits for a connection, and fails if ZooKeeper has refused us.
      client.checkExists().forPath("/");
      @Nullable List<ClientInfo> known = client.getZookeeperClient().getZooKeeper().whoAmI();
      // A lost connection's answer is null. Before 3.7, ZooKeeper hangs up at this request.
      if (known != null) {
        if (known.stream().anyMatch(info -> isUs(info, identity))) {
          return;
        }
        throw new EnsembleException(
            "ZooKeeper at "
                + connectString
                + " doesn't know us as "
                + identity
                + "; it must be 3.7 or newer, and for sasl have a JAAS configuration with this"
                + " user");
      }
    }
    throw new EnsembleException(
        "ZooKeeper at "
            + connectString
            + " answers, but hangs up when asked who we are, as versions before 3.7 do;"
            + " zookeeper.user needs ZooKeeper 3.7 or newer");
  }

  private static boolean isUs(ClientInfo info, Identity identity) {
    return info.getAuthScheme().equals(identity.scheme().wireName())
        && info.getUser().equals(identity.user());
  }

  /** Returns how many access lists it has changed. */
  private int setAccess(CuratorFramework client, int mostChildren) throws Exception {
    List<ACL> wanted = accessList();
    int changed = 0;
    Deque<String> left = new ArrayDeque<>(List.of(ROOT));
    while (!left.isEmpty()) {
      List<String> paths = new ArrayList<>();
      while (!left.isEmpty() && paths.size() < MAX_CONCURRENT_REQUESTS) {
        paths.add(left.pop());
      }
      List<String> others = new ArrayList<>();
      List<String> parents = new ArrayList<>();
      for (CuratorEvent found : ask(paths, callback -> client.getACL().inBackground(callback))) {
        if (!found.getACLList().equals(wanted)) {
          others.add(found.getPath());
        }
        // A child that is made from now on has its access list already.
        int children = found.getStat().getNumChildren();
        if (children > 0 && children <= mostChildren) {
          parents.add(found.getPath());
        }
      }
      for (CuratorEvent list :
          ask(parents, callback -> client.getChildren().inBackground(callback))) {
        list.getChildren().forEach(child -> left.push(list.getPath() + "/" + child));
      }
      changed +=
          ask(others, callback -> client.setACL().withACL(wanted).inBackground(callback)).size();
    }
    if (changed > 0) {
      log.info(
          "{} znodes are for {} from now on", changed, isOpen ? "everybody" : identity + " alone");
    }
    return changed;
  }

  /**
   * Sends the same request for many znodes concurrently and waits for all responses. Sequential
   * requests would delay startup in a large cluster.
   *
   * @return the answers, without those of znodes that are gone
   */
  private static List<CuratorEvent> ask(
      List<String> paths, Function<BackgroundCallback, Pathable<?>> request) throws Exception {
    List<CompletableFuture<CuratorEvent>> asked = new ArrayList<>();
    for (String path : paths) {
      CompletableFuture<CuratorEvent> answer = new CompletableFuture<>();
      asked.add(answer);
      request.apply((client, event) -> answer.complete(event)).forPath(path);
    }
    List<CuratorEvent> answers = new ArrayList<>();
    for (CompletableFuture<CuratorEvent> answer : asked) {
      CuratorEvent event = answer.get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      Code code = Code.get(event.getResultCode());
      if (code == Code.OK) {
        answers.add(event);
      } else if (code != Code.NONODE) {
        throw KeeperException.create(code, event.getPath());
      }
    }
    return answers;
  }

  private record FixedAclProvider(List<ACL> accessList) implements ACLProvider {

    @Override
    public List<ACL> getDefaultAcl() {
      return accessList;
    }

    @Override
    public List<ACL> getAclForPath(String path) {
      return accessList;
    }
  }

  /** Writes an ephemeral znode, and makes sure that it is this session's. Blocks. */
  public static void putEphemeral(CuratorFramework zookeeper, String path, byte[] bytes)
      throws Exception {
    try {
      Stat stat = zookeeper.setData().forPath(path, bytes);
      if (stat.getEphemeralOwner()
          == zookeeper.getZookeeperClient().getZooKeeper().getSessionId()) {
        return;
      }
      // The znode belongs to an earlier session or process, and would vanish when that
      // session ends.
      zookeeper.delete().forPath(path);
    } catch (KeeperException.NoNodeException e) {
      // It is created below.
    }
    zookeeper
        .create()
        .creatingParentsIfNeeded()
        .withMode(CreateMode.EPHEMERAL)
        .forPath(path, bytes);
  }
}
