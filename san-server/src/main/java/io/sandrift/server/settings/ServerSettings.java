package io.sandrift.server.settings;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Declares every server setting with its type, default and description, in the order in which
 * {@code --help-settings} shows them. The {@code limits.*} settings bound the resources that
 * anybody who can reach a portal can make the server use.
 */
public final class ServerSettings {

  private static final List<Setting<?>> DECLARED = new ArrayList<>();

  private static final SettingType<HostPort> ADDRESS = SettingType.address();

  private static final Pattern CHAP_NAME = Pattern.compile("[^\\x00-\\x1f]{0,255}");

  public static final Setting<String> SERVER_ID =
      declare(
          "server.id",
          SettingType.text(
              "-",
              "1 to 63 lower-case letters, digits and inner hyphens; empty: one is made up",
              Pattern.compile("([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)?")),
          "",
          "Name of this server in the cluster; kept in the data directory from the first start"
              + " on.");

  public static final Setting<String> DATA_DIR =
      declare(
          "data-dir",
          SettingType.text("path", "a directory that exists or can be made", Pattern.compile(".+")),
          "sandrift-data",
          "Directory with this server's identity, catalog and first disk; one server at a time.");

  public static final Setting<List<HostPort>> PORTALS =
      declare(
          "portals",
          SettingType.listOf(ADDRESS, 16),
          List.of(new HostPort("127.0.0.1", 3260)),
          "Addresses at which initiators log in.");

  public static final Setting<List<HostPort>> PORTALS_ADVERTISED =
      declare(
          "portals.advertised",
          SettingType.listOrNone(SettingType.addressToReach(), 16),
          List.of(),
          "Addresses that initiators are told where portals are forwarded or balanced, one for"
              + " each, in their order.");

  public static final Setting<List<HostPort>> PORTALS_GROUP =
      declare(
          "portals.group",
          SettingType.listOrNone(SettingType.addressWithPort(), 4),
          List.of(),
          "Floating addresses that one live server always holds, and redirects logins from; the same at all servers.");

  public static final Setting<String> PORTALS_GROUP_MODE =
      declare(
          "portals.group-mode",
          SettingType.choice("-", "auto", "interface", "hook", "none"),
          "auto",
          "How a group portal's address moves; auto: hook if one is set, none if forwarded or loopback, else interface.");

  public static final Setting<String> PORTALS_GROUP_INTERFACE =
      declare(
          "portals.group-interface",
          SettingType.text(
              "name",
              "such as eth0; empty: the one in the address's network",
              Pattern.compile("[^\\s/]{0,15}")),
          "",
          "Interface on which a server adds and announces a group portal's address.");

  public static final Setting<String> PORTALS_GROUP_HOOK =
      declare(
          "portals.group-hook",
          SettingType.text("path", "an executable file; empty: none", Pattern.compile(".*")),
          "",
          "Program that moves a group portal's address; called with take or release, and the IP address.");

  public static final Setting<List<HostPort>> PORTALS_GROUP_LISTEN =
      declare(
          "portals.group-listen",
          SettingType.listOrNone(SettingType.addressWithPort(), 4),
          List.of(),
          "Addresses of this server that a balancer or a Kubernetes Service forwards portals.group"
              + " to, one for each.");

  public static final Setting<HostPort> PEER_ADDRESS =
      declare(
          "peer.address",
          ADDRESS,
          new HostPort("127.0.0.1", 0),
          "Address at which the other servers of the cluster reach this one; port 0 is any free"
              + " one.");

  public static final Setting<Optional<HostPort>> PEER_ADVERTISED_ADDRESS =
      declare(
          "peer.advertised-address",
          SettingType.optional(SettingType.addressToReach()),
          Optional.empty(),
          "Address that the other servers are told, where a port is forwarded to peer.address.");

  public static final Setting<Duration> PEER_PATIENCE =
      declare(
          "peer.patience",
          SettingType.duration(Duration.ofMillis(100), Duration.ofMinutes(5)),
          Duration.ofSeconds(15),
          "Time that a command waits for an unreachable server before it fails with BUSY.");

  public static final Setting<Duration> PEER_SILENCE =
      declare(
          "peer.silence",
          SettingType.duration(Duration.ofMillis(500), Duration.ofMinutes(1)),
          Duration.ofSeconds(4),
          "Time without an answer after which the connection to another server is closed.");

  public static final Setting<Boolean> PEER_PINGS =
      declare(
          "peer.pings",
          SettingType.flag(),
          true,
          "Whether to ping other servers and hosts (ICMP), to find faulty links.");

  public static final Setting<String> PEER_CONGESTION_CONTROL =
      declare(
          "peer.congestion-control",
          SettingType.text(
              "name",
              "of net.ipv4.tcp_allowed_congestion_control; empty: the system's own",
              Pattern.compile("[a-z0-9_]{0,15}")),
          "cubic",
          "TCP congestion control between servers; bbr would cost a fifth more processor time.");

  private static final Pattern PATH_OR_NONE = Pattern.compile(".*");

  public static final Setting<String> CLUSTER_DIR =
      declare(
          "cluster.dir",
          SettingType.text("path", "a directory on the system disk", Pattern.compile(".+")),
          "/var/lib/sandrift-cluster",
          "Keys and ZooKeeper data of a machine that 'cluster init' or 'cluster join' has set up.");

  public static final Setting<String> CLUSTER_SECRET_FILE =
      declare(
          "cluster.secret-file",
          SettingType.text("path", "a file that only its owner can read", PATH_OR_NONE),
          "",
          "File with the secret that all servers of a cluster share; without one, ZooKeeper keeps"
              + " it.");

  public static final Setting<String> PEER_TLS_CERTIFICATE =
      declare(
          "peer.tls.certificate",
          SettingType.text("path", "a file in PEM; empty: no TLS between servers", PATH_OR_NONE),
          "",
          "Certificate of this server, for TLS between servers.");

  public static final Setting<String> PEER_TLS_KEY =
      declare(
          "peer.tls.key",
          SettingType.text("path", "a file in PEM, PKCS#8", PATH_OR_NONE),
          "",
          "Private key of peer.tls.certificate.");

  public static final Setting<String> PEER_TLS_AUTHORITY =
      declare(
          "peer.tls.authority",
          SettingType.text("path", "a file in PEM", PATH_OR_NONE),
          "",
          "Certificate of the authority that the certificates of all servers come from.");

  public static final Setting<Boolean> PEER_INSECURE =
      declare(
          "peer.insecure",
          SettingType.flag(),
          false,
          "Allow a remote peer address without TLS; anyone on the network can then read and change the data of volumes.");

  public static final Setting<Double> SERVER_WEIGHT =
      declare(
          "server.weight",
          SettingType.number("shares", 0.01, 1000),
          1.0,
          "Share of the copies that this server is given, relative to the others. While all have 1, shares follow their space.");

  public static final Setting<String> SERVER_ZONE =
      declare(
          "server.zone",
          SettingType.text(
              "name",
              "up to 63 letters, digits, dots, hyphens and underscores; empty: the host of its peer address",
              Pattern.compile("[A-Za-z0-9._-]{0,63}")),
          "",
          "Failure domain of this server, such as its rack; replicas go to different zones.");

  public static final Setting<String> SERVER_SERVICES =
      declare(
          "server.services",
          SettingType.text(
              "name,...",
              "names of types of service, with commas; empty: all",
              Pattern.compile("([a-z0-9-]{1,31}(,[a-z0-9-]{1,31})*)?")),
          "",
          "Service classes whose clients this server accepts.");

  public static final Setting<HostPort> ADMIN_ADDRESS =
      declare(
          "admin.address", ADDRESS, new HostPort("127.0.0.1", 8480), "Address of the admin API.");

  public static final Setting<List<HostPort>> ADMIN_GROUP =
      declare(
          "admin.group",
          SettingType.listOrNone(SettingType.addressWithPort(), 2),
          List.of(),
          "Addresses at which some live server always has the admin API; the same at all servers. They move like portals.group.");

  public static final Setting<Boolean> ADMIN_ALLOW_REMOTE =
      declare(
          "admin.allow-remote",
          SettingType.flag(),
          false,
          "Allow an admin address that other machines can reach; every request then needs a token.");

  public static final Setting<Boolean> ADMIN_INSECURE =
      declare(
          "admin.insecure",
          SettingType.flag(),
          false,
          "Allow a remote admin address without TLS; anyone on the network can then read the tokens.");

  public static final Setting<Boolean> ADMIN_REQUIRE_TOKEN =
      declare(
          "admin.require-token",
          SettingType.flag(),
          true,
          "Ask for a token on a loopback address too; with false, every local user is an admin.");

  public static final Setting<String> ADMIN_TOKEN_FILE =
      declare(
          "admin.token-file",
          SettingType.text("path", "a file that only its owner can read", Pattern.compile(".*")),
          "",
          "File whose first line is an admin token, for the first users; without one, a server on loopback writes its own.");

  public static final Setting<String> ADMIN_TLS_CERTIFICATE =
      declare(
          "admin.tls.certificate",
          SettingType.text("path", "a file in PEM; empty: no TLS", Pattern.compile(".*")),
          "",
          "Certificate of the admin API, followed by any intermediate certificates.");

  public static final Setting<String> ADMIN_TLS_KEY =
      declare(
          "admin.tls.key",
          SettingType.text(
              "path", "a file in PEM, PKCS#8, that only its owner can read", Pattern.compile(".*")),
          "",
          "Private key of admin.tls.certificate.");

  public static final Setting<String> ZOOKEEPER_CONNECT =
      declare(
          "zookeeper.connect",
          SettingType.text(
              "host:port,...",
              "host:port, several with commas, then /path if wanted; empty: run one inside",
              Pattern.compile(
                  "([\\w.\\[\\]:-]+:\\d{1,5}(,[\\w.\\[\\]:-]+:\\d{1,5})*(/[\\w./-]+)?)?")),
          "",
          "ZooKeeper ensemble of the cluster; set by 'cluster init' and 'join'. Without one, the server runs its own.");

  public static final Setting<String> ZOOKEEPER_USER =
      declare(
          "zookeeper.user",
          SettingType.text(
              "-",
              "1 to 64 letters, digits and . _ -; empty: nobody is asked",
              Pattern.compile("[\\w.-]{0,64}")),
          "",
          "User name of the cluster in ZooKeeper; if set, only this user can access the cluster's znodes.");

  public static final Setting<String> ZOOKEEPER_PASSWORD_FILE =
      declare(
          "zookeeper.password-file",
          SettingType.text("path", "a file that only its owner can read", PATH_OR_NONE),
          "",
          "File whose first line is the password of zookeeper.user.");

  public static final Setting<String> ZOOKEEPER_SCHEME =
      declare(
          "zookeeper.scheme",
          SettingType.choice("-", "sasl", "digest"),
          "sasl",
          "How zookeeper.user authenticates: by SASL (DIGEST-MD5) or by ZooKeeper's digest scheme.");

  public static final Setting<Boolean> ZOOKEEPER_OPEN_ZNODES =
      declare(
          "zookeeper.open-znodes",
          SettingType.flag(),
          false,
          "Leave the znodes open to all, while zookeeper.user is introduced one server at a time.");

  public static final Setting<String> ZOOKEEPER_TLS_AUTHORITY =
      declare(
          "zookeeper.tls.authority",
          SettingType.text("path", "a file in PEM; empty: no TLS to the ensemble", PATH_OR_NONE),
          "",
          "Certificate of the authority that the ensemble's certificates come from.");

  public static final Setting<String> ZOOKEEPER_TLS_IDENTITY =
      declare(
          "zookeeper.tls.identity",
          SettingType.text(
              "path", "a file in PEM that only its owner can read; empty: none", PATH_OR_NONE),
          "",
          "Certificate and private key (PKCS#8) that this server shows the ensemble, in one file.");

  public static final Setting<Boolean> ZOOKEEPER_INSECURE =
      declare(
          "zookeeper.insecure",
          SettingType.flag(),
          false,
          "Allow a remote ensemble without a user or without TLS; anyone on the network can then get the secrets in it.");

  public static final Setting<Integer> ZOOKEEPER_EMBEDDED_PORT =
      declare(
          "zookeeper.embedded-port",
          SettingType.count("port", 0, 65535),
          0,
          "Port, on 127.0.0.1, of the ZooKeeper that runs inside; 0 is any free one.");

  public static final Setting<Duration> ZOOKEEPER_SESSION_TIMEOUT =
      declare(
          "zookeeper.session-timeout",
          SettingType.duration(Duration.ofSeconds(2), Duration.ofMinutes(2)),
          Duration.ofSeconds(10),
          "Time without contact after which the cluster considers this server dead.");

  public static final Setting<String> STORE_DISKS =
      declare(
          "store.disks",
          SettingType.text("path", "a directory", Pattern.compile(".+")),
          "/srv/sandrift",
          "Directory below which the disks of 'sandrift disk add' are mounted.");

  public static final Setting<Long> STORE_CAPACITY =
      declare(
          "store.capacity",
          SettingType.size(0, 1L << 50),
          0L,
          "Maximum space for volumes on each disk; 0 is the whole file system.");

  public static final Setting<Integer> STORE_OVERCOMMIT =
      declare(
          "store.overcommit",
          SettingType.count("percent", 1, 1_000_000),
          100,
          "Warn when thin volumes and their copies are provisioned beyond this share of the space; the same at all servers.");

  public static final Setting<Long> STORE_RESERVE =
      declare(
          "store.reserve",
          SettingType.size(0, 1L << 44),
          256L << 20,
          "Space that stays free on each disk, so that the store's index never runs out of it.");

  public static final Setting<Duration> STORE_FLUSH_TARGET =
      declare(
          "store.flush-target",
          SettingType.duration(Duration.ofMillis(100), Duration.ofHours(1)),
          Duration.ofSeconds(15),
          "Writes that outrun the disk are slowed to its pace before a flush would take this long.");

  public static final Setting<String> STORE_REPLACES =
      declare(
          "store.replaces",
          SettingType.text("id", "the id of the lost data directory, or empty", PATH_OR_NONE),
          "",
          "Lets the server start empty in place of a lost data directory; its data read as zeros.");

  public static final Setting<Integer> STORE_IO_THREADS =
      declare(
          "store.io-threads",
          SettingType.count("threads", 1, 256),
          8,
          "Threads for the blocking I/O of each disk.");

  public static final Setting<Duration> STORE_SCRUB_INTERVAL =
      declare(
          "store.scrub-interval",
          SettingType.duration(Duration.ZERO, Duration.ofDays(365)),
          Duration.ofDays(14),
          "Time from one check of all stored blocks to the next; 0s: only when asked.");

  public static final Setting<Long> STORE_SCRUB_RATE =
      declare(
          "store.scrub-rate",
          SettingType.rate(1L << 20, 1L << 40),
          32L << 20,
          "Maximum rate at which a scrub reads each disk.");

  public static final Setting<Duration> STORE_COLD_AFTER =
      declare(
          "store.cold-after",
          SettingType.duration(Duration.ofSeconds(1), Duration.ofDays(365)),
          Duration.ofDays(7),
          "How long data must be unwritten before they are compressed; an hour at most on a disk that is filling up.");

  public static final Setting<String> VOLUME_REPLICAS =
      declare(
          "volume.replicas",
          SettingType.choice("-", "auto", "1", "2", "3"),
          "auto",
          "Default number of replicas of a new volume; auto: 2, or 1 until a second server joins.");

  public static final Setting<String> VOLUME_CACHE_MODE =
      declare(
          "volume.cache-mode",
          SettingType.choice("-", "write-through", "write-back", "auto"),
          "write-through",
          "Default cache mode of a new volume; with the others, hosts that never flush lose writes in a power cut.");

  public static final Setting<String> VOLUME_LOCALITY =
      declare(
          "volume.locality",
          SettingType.choice("-", "auto", "local", "striped"),
          "auto",
          "Default locality of a new volume; auto keeps a whole copy at its host's server if it has only one host.");

  public static final Setting<String> VOLUME_COMPRESSION =
      declare(
          "volume.compression",
          SettingType.choice("-", "off", "cold"),
          "off",
          "Default compression of a new volume, or of a mirror's standby; cold compresses data after store.cold-after.");

  public static final Setting<Integer> VOLUME_KEEP_OPEN =
      declare(
          "volume.keep-open",
          SettingType.count("volumes", 0, 100_000),
          16,
          "Number of volumes up to which all stay open; with more, each is opened on demand. Clones don't count.");

  public static final Setting<Duration> VOLUME_CLOSE_AFTER =
      declare(
          "volume.close-after",
          SettingType.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
          Duration.ofSeconds(30),
          "Time that a volume stays open after its last session or snapshot, beyond volume.keep-open.");

  public static final Setting<Duration> VOLUME_TRASH =
      declare(
          "volume.trash",
          SettingType.duration(Duration.ZERO, Duration.ofDays(365)),
          Duration.ofHours(24),
          "Time for which a deleted volume can be restored, unless its space is needed; 0s turns the trash off.");

  public static final Setting<String> REPLICATION_LEASE =
      declare(
          "replication.lease",
          SettingType.choice("-", "auto", "on", "off"),
          "auto",
          "Whether reads rely on this machine's clock, or ask the other replicas; auto: off in a virtual machine.");

  public static final Setting<Duration> REPLICATION_REBUILD_AFTER =
      declare(
          "replication.rebuild-after",
          SettingType.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
          Duration.ofMinutes(15),
          "Time that a replica may be unavailable before it is rebuilt on another server.");

  public static final Setting<Duration> REPLICATION_UNSURE_WAIT =
      declare(
          "replication.unsure-wait",
          SettingType.duration(Duration.ofSeconds(1), Duration.ofDays(365)),
          Duration.ofMinutes(5),
          "Time to wait for missing copies after a power cut, before a copy continues alone, or an unverified block fails.");

  public static final Setting<Integer> LIMIT_CONNECTIONS =
      declare(
          "limits.connections",
          SettingType.count("connections", 1, 100_000),
          32_768,
          "Most connections at a time, logged in or not; never more than three quarters of the"
              + " files that the process may open.");

  public static final Setting<Integer> LIMIT_SESSIONS =
      declare(
          "limits.sessions",
          SettingType.count("sessions", 1, 65_535),
          16_384,
          "Maximum number of sessions; one address can have at most seven eighths of them.");

  public static final Setting<Integer> LIMIT_DISCOVERIES =
      declare(
          "limits.discovery-sessions",
          SettingType.count("sessions", 1, 10_000),
          32,
          "Maximum number of discovery sessions, apart from limits.sessions; a new one replaces an old one.");

  public static final Setting<Duration> LIMIT_DISCOVERY_TIME =
      declare(
          "limits.discovery-time",
          SettingType.duration(Duration.ofMillis(100), Duration.ofHours(1)),
          Duration.ofSeconds(30),
          "Maximum duration of a discovery session.");

  public static final Setting<String> LIMIT_PROXIES =
      declare(
          "limits.proxies",
          SettingType.text(
              "network,...",
              "addresses and networks such as 10.1.0.0/16, with commas; empty: none",
              Pattern.compile("([0-9a-fA-F.:/]+(\\s*,\\s*[0-9a-fA-F.:/]+)*)?")),
          "",
          "Addresses that many initiators share, such as a proxy's; the limits for one address don't apply to them.");

  public static final Setting<Integer> LIMIT_LOGINS =
      declare(
          "limits.logins",
          SettingType.count("connections", 1, 100_000),
          12_288,
          "Maximum number of connections that haven't finished their login; a new one replaces one that has long been silent.");

  public static final Setting<Duration> LIMIT_LOGIN_TIMEOUT =
      declare(
          "limits.login-timeout",
          SettingType.duration(Duration.ofMillis(100), Duration.ofMinutes(10)),
          Duration.ofSeconds(15),
          "Time that a connection has to finish its login.");

  public static final Setting<Integer> LIMIT_TEXT_BYTES =
      declare(
          "limits.text-bytes",
          SettingType.segment(8192, 1 << 20),
          16 << 10,
          "Maximum text of one login or text negotiation, over all its PDUs.");

  public static final Setting<Integer> LIMIT_PDU_BYTES =
      declare(
          "limits.pdu-bytes",
          SettingType.segment(8192, (1 << 24) - 1),
          256 << 10,
          "Longest data segment that is accepted (MaxRecvDataSegmentLength).");

  public static final Setting<Integer> LIMIT_QUEUED_COMMANDS =
      declare(
          "limits.queued-commands",
          SettingType.count("commands", 1, 4096),
          128,
          "Command window of a session: the maximum number of its commands in flight.");

  public static final Setting<Long> LIMIT_BYTES_IN_FLIGHT =
      declare(
          "limits.bytes-in-flight",
          SettingType.size(0, 1L << 34),
          0L,
          "Memory for the data of reads and writes in progress; 0 is half of Java's direct memory.");

  public static final Setting<Integer> ISCSI_FIRST_BURST =
      declare(
          "iscsi.first-burst",
          SettingType.segment(512, (1 << 24) - 1),
          256 << 10,
          "Maximum unsolicited data of one command (FirstBurstLength).");

  public static final Setting<Integer> ISCSI_MAX_BURST =
      declare(
          "iscsi.max-burst",
          SettingType.segment(512, (1 << 24) - 1),
          1 << 20,
          "Maximum length of a data sequence (MaxBurstLength).");

  public static final Setting<Integer> ISCSI_MAX_OUTSTANDING_R2T =
      declare(
          "iscsi.max-outstanding-r2t",
          SettingType.count("R2Ts", 1, 256),
          8,
          "Maximum number of outstanding R2Ts of one command (MaxOutstandingR2T).");

  public static final Setting<List<String>> ISCSI_DIGESTS =
      declare(
          "iscsi.digests",
          SettingType.listOf(SettingType.choice("digest", "none", "crc32c"), 2),
          List.of("none", "crc32c"),
          "Header and data digests that an initiator may choose.");

  public static final Setting<Duration> ISCSI_NOP_IN_INTERVAL =
      declare(
          "iscsi.nop-in-interval",
          SettingType.duration(Duration.ofMillis(100), Duration.ofHours(1)),
          Duration.ofSeconds(60),
          "Idle time after which the target pings a session (NOP-In).");

  public static final Setting<Duration> ISCSI_NOP_IN_TIMEOUT =
      declare(
          "iscsi.nop-in-timeout",
          SettingType.duration(Duration.ofMillis(100), Duration.ofHours(1)),
          Duration.ofSeconds(30),
          "Time that a session has to answer a ping before its connection is closed.");

  public static final Setting<Boolean> ACCESS_OPEN =
      declare(
          "access.open",
          SettingType.flag(),
          false,
          "Let everybody use a volume that has no access list; the same at all servers.");

  public static final Setting<String> CHAP_USER =
      declare(
          "chap.user",
          SettingType.text("-", "1 to 255 characters; empty: nobody is asked", CHAP_NAME),
          "",
          "CHAP user that every initiator must authenticate as before it mounts a volume.");

  public static final Setting<String> CHAP_SECRET_FILE =
      declare(
          "chap.secret-file",
          SettingType.text("path", "a file that only its owner can read", Pattern.compile(".*")),
          "",
          "File whose first line is the secret of chap.user, 12 to 255 bytes.");

  public static final Setting<String> CHAP_TARGET_USER =
      declare(
          "chap.target-user",
          SettingType.text("-", "1 to 255 characters; empty: the target proves nothing", CHAP_NAME),
          "",
          "CHAP user that this server authenticates as, if an initiator asks (mutual CHAP).");

  public static final Setting<String> CHAP_TARGET_SECRET_FILE =
      declare(
          "chap.target-secret-file",
          SettingType.text("path", "a file that only its owner can read", Pattern.compile(".*")),
          "",
          "File whose first line is the secret of chap.target-user; it must differ from the initiators' secrets.");

  public static final Setting<Integer> LOAD_KNEE =
      declare(
          "load.knee",
          SettingType.count("commands", 0, 65_536),
          0,
          "Number of concurrent commands above which this server's latency rises; 0: learned at run time.");

  public static final Setting<Duration> LOAD_UNLOADED_LATENCY =
      declare(
          "load.unloaded-latency",
          SettingType.duration(Duration.ZERO, Duration.ofMinutes(1)),
          Duration.ZERO,
          "Latency of a command on a lightly loaded server, 99th percentile; 0: learned at run time.");

  public static final Setting<Integer> LOAD_NETWORK_SPEED =
      declare(
          "load.network-speed",
          SettingType.count("Mbit/s", 0, 10_000_000),
          0,
          "Speed of this server's link to its hosts; 0: as its interface reports it, or as measured.");

  public static final Setting<Integer> LOAD_SIMULATED_LINK =
      declare(
          "load.simulated-link",
          SettingType.count("Mbit/s", 0, 10_000),
          0,
          "For demos and tests: sends to hosts and other servers together only this fast; 0: no limit.");

  public static final Setting<String> MONITOR_ADDRESS =
      declare(
          "monitor.address",
          SettingType.text(
              "host:port",
              "a loopback host:port; empty: there is none",
              Pattern.compile("([\\w.\\[\\]:-]+:\\d{1,5})?")),
          "",
          "Control process of this server's node ('sandrift monitor'), to which it reports.");

  public static final Setting<Duration> NOTIFY_GROUP_WAIT =
      declare(
          "notify.group-wait",
          SettingType.duration(Duration.ofMillis(100), Duration.ofMinutes(10)),
          Duration.ofSeconds(20),
          "How long a notification waits, so that alerts with one cause share a message.");

  public static final Setting<Long> AUDIT_MAX_SIZE =
      declare(
          "audit.max-size",
          SettingType.size(1L << 20, 1L << 30),
          32L << 20,
          "Space for this server's changes in the audit log. Its other entries get three quarters as much.");

  public static final Setting<String> LOG_FORMAT =
      declare(
          "log.format",
          SettingType.choice("-", "text", "json"),
          "text",
          "How the log is written: lines for people, or one JSON object a line for programs.");

  public static final Setting<Boolean> METRICS_JMX =
      declare("metrics.jmx", SettingType.flag(), true, "Show the metrics in JMX as well.");

  public static final Setting<Duration> DISTRIBUTION_MASTER_ANSWER =
      declare(
          "distribution.master-answer",
          SettingType.duration(Duration.ofMillis(10), Duration.ofSeconds(10)),
          Duration.ofMillis(800),
          "How long a login waits for the master before this server decides by itself.");

  public static final Setting<Duration> DISTRIBUTION_RESERVATION =
      declare(
          "distribution.reservation-answer",
          SettingType.duration(Duration.ofMillis(10), Duration.ofSeconds(10)),
          Duration.ofMillis(500),
          "How long a login waits for the selected server to reserve a place, before another is tried.");

  public static final Setting<Duration> DISTRIBUTION_LOGOUT =
      declare(
          "distribution.logout-deadline",
          SettingType.duration(Duration.ofSeconds(1), Duration.ofMinutes(10)),
          Duration.ofSeconds(5),
          "Time that a moving session has to log out before it is dropped.");

  public static final Setting<Duration> DISTRIBUTION_ARRIVAL =
      declare(
          "distribution.arrival-limit",
          SettingType.duration(Duration.ofSeconds(1), Duration.ofMinutes(10)),
          Duration.ofSeconds(20),
          "Time for which a redirected client's place stays reserved.");

  public static final Setting<Integer> DISTRIBUTION_LOG_ENTRIES =
      declare(
          "distribution.log-entries",
          SettingType.count("entries", 1, 1_000_000),
          10_000,
          "Number of placement decisions that this server remembers.");

  public static final Setting<Duration> SHUTDOWN_TIMEOUT =
      declare(
          "shutdown.timeout",
          SettingType.duration(Duration.ofMillis(100), Duration.ofMinutes(10)),
          Duration.ofSeconds(10),
          "Time that an orderly stop may take before the process exits anyway.");

  /** What administrators set; the others tune, or serve special installations. */
  private static final Set<Setting<?>> COMMON =
      Set.of(
          SERVER_ID,
          DATA_DIR,
          PORTALS,
          PORTALS_GROUP,
          SERVER_ZONE,
          ADMIN_ADDRESS,
          STORE_CAPACITY,
          STORE_OVERCOMMIT,
          STORE_SCRUB_INTERVAL,
          STORE_SCRUB_RATE,
          VOLUME_REPLICAS,
          VOLUME_CACHE_MODE,
          VOLUME_TRASH,
          REPLICATION_REBUILD_AFTER,
          ACCESS_OPEN,
          LOG_FORMAT);

  private ServerSettings() {}

  /** All settings under their headings, the common ones first. */
  public static Map<String, List<Setting<?>>> grouped() {
    Map<String, List<Setting<?>>> groups = new LinkedHashMap<>();
    groups.put("Common settings", DECLARED.stream().filter(COMMON::contains).toList());
    groups.put(
        "Advanced settings", DECLARED.stream().filter(each -> !COMMON.contains(each)).toList());
    return groups;
  }

  /** All settings, in the order of their declaration. */
  public static List<Setting<?>> all() {
    return List.copyOf(DECLARED);
  }

  private static <T> Setting<T> declare(
      String key, SettingType<T> type, T defaultValue, String sentence) {
    Setting<T> setting = new Setting<>(key, type, defaultValue, sentence);
    DECLARED.add(setting);
    return setting;
  }
}
