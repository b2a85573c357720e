package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.volume.files.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes {@code zoo.cfg} and the member list that this machine's ZooKeeper member reads when it
 * starts, and reads the list that ZooKeeper has saved.
 *
 * <p>See docs/decisions/0015-sandrift-runs-its-zookeeper.md, which explains the timeouts.
 */
final class MemberConfiguration {

  private static final String DYNAMIC_CONFIG_KEY = "dynamicConfigFile";

  /** Without a version in its name, so that any configuration of another member replaces it. */
  private static final String INITIAL_DYNAMIC_CONFIG = "zoo.cfg.dynamic";

  private static final Pattern VERSIONED_DYNAMIC_CONFIG =
      Pattern.compile(Pattern.quote(INITIAL_DYNAMIC_CONFIG) + "\\.([0-9a-f]{1,15})");

  private static final String FIXED =
      """
      # Written at each start of 'sandrift zookeeper'. Changes are lost.
      tickTime=250
      syncLimit=8
      initLimit=40
      connectToLearnerMasterLimit=12
      leaderConnectDelayDuringRetryMs=400
      leader.maxTimeToWaitForEpoch=1000
      cnxTimeout=2000
      quorumCnxnTimeoutMs=15000
      fastleader.maxNotificationInterval=1000
      learner.closeSocketAsync=true
      learner.asyncSending=true
      leader.closeSocketAsync=true
      electionPortBindRetry=0
      minSessionTimeout=2000
      maxSessionTimeout=120000
      maxClientCnxns=0
      standaloneEnabled=false
      reconfigEnabled=true
      db.autocreate=false
      preAllocSize=4096
      autopurge.snapRetainCount=3
      autopurge.purgeInterval=1
      snapSizeLimitInKb=262144
      admin.enableServer=false
      4lw.commands.whitelist=none
      serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
      client.certReload=true
      sslQuorum=true
      sslQuorumReloadCertFiles=true
      ssl.quorum.hostnameVerification=false
      """;

  private MemberConfiguration() {}

  /** Returns the path of {@code zoo.cfg}. */
  static Path write(ClusterDirectory directory, MachineState state) throws IOException {
    Machine self = state.machine();
    Path data = directory.zookeeper().resolve("data");
    Path file = file(directory);
    Files.createDirectories(data);
    DurableFiles.syncDirectory(directory.path());
    directory.write(data.resolve("myid"), self.number() + "\n");
    // An interrupted 'cluster init' leaves the stage as it is, and others may have joined since.
    if (state.stage() == MachineState.Stage.FOUNDING && directory.seats().size() == 1) {
      // Otherwise, a member without data doesn't vote until it has copied them from a leader.
      directory.write(data.resolve("initialize"), "");
    }
    Properties own = new Properties();
    own.setProperty("dataDir", data.toString());
    own.setProperty(DYNAMIC_CONFIG_KEY, seats(directory, file, self).toString());
    own.setProperty("secureClientPortAddress", self.address());
    own.setProperty("secureClientPort", Integer.toString(Machine.CLIENT_PORT));
    for (String link : List.of("ssl.", "ssl.quorum.")) {
      own.setProperty(link + "keyStore.location", directory.certificate().toString());
      own.setProperty(link + "keyStore.type", "PEM");
      own.setProperty(link + "trustStore.location", directory.trusted().toString());
      own.setProperty(link + "trustStore.type", "PEM");
      own.setProperty(link + "clientAuth", "need");
      own.setProperty(link + "enabledProtocols", "TLSv1.3");
      // ZooKeeper would otherwise choose TLS 1.2 in its FIPS mode, and find no cipher suite.
      own.setProperty(link + "protocol", "TLSv1.3");
    }
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    text.writeBytes(FIXED.getBytes(StandardCharsets.US_ASCII));
    own.store(text, null);
    directory.write(file, text.toByteArray());
    return file;
  }

  /** The list that ZooKeeper has saved; without members if there is none. */
  static QuorumConfiguration saved(ClusterDirectory directory) throws IOException {
    Path kept = savedDynamicConfig(file(directory));
    Matcher name = VERSIONED_DYNAMIC_CONFIG.matcher(String.valueOf(kept.getFileName()));
    return new QuorumConfiguration(
        name.matches() ? Long.parseLong(name.group(1), 16) : 0,
        Files.exists(kept) ? QuorumMember.parse(Files.readString(kept)) : List.of());
  }

  /** The files in which ZooKeeper has its present list of members, and any proposed one. */
  static List<Path> lists(ClusterDirectory directory) throws IOException {
    return Stream.of(
            savedDynamicConfig(file(directory)),
            directory.zookeeper().resolve(INITIAL_DYNAMIC_CONFIG + ".next"))
        .filter(Files::exists)
        .toList();
  }

  private static Path file(ClusterDirectory directory) {
    return directory.zookeeper().resolve("zoo.cfg");
  }

  private static Path savedDynamicConfig(Path file) throws IOException {
    Properties before = new Properties();
    if (Files.exists(file)) {
      before.load(new ByteArrayInputStream(Files.readAllBytes(file)));
    }
    return file.resolveSibling(
        Path.of(before.getProperty(DYNAMIC_CONFIG_KEY, INITIAL_DYNAMIC_CONFIG)).getFileName());
  }

  /**
   * Keeps ZooKeeper's own list if that has this member. Otherwise the member starts as an observer
   * of the last known voters, so that new members can't form a majority among themselves.
   */
  private static Path seats(ClusterDirectory directory, Path file, Machine self)
      throws IOException {
    Path kept = savedDynamicConfig(file);
    List<QuorumMember> known =
        Files.exists(kept) ? QuorumMember.parse(Files.readString(kept)) : directory.seats();
    if (Files.exists(kept) && known.stream().anyMatch(seat -> seat.number() == self.number())) {
      return kept;
    }
    if (known.isEmpty()) {
      throw new IOException(
          "%s is missing or damaged; remove %s, and join again"
              .formatted(directory.membersFile(), directory.path()));
    }
    List<QuorumMember> seats = new ArrayList<>(known);
    // A reinstalled machine's former member may still be listed.
    seats.removeIf(seat -> seat.number() == self.number() || seat.address().equals(self.address()));
    seats.add(
        new QuorumMember(
            self.number(), self.address(), seats.stream().noneMatch(QuorumMember::voter)));
    Path first = file.resolveSibling(INITIAL_DYNAMIC_CONFIG);
    Files.deleteIfExists(file.resolveSibling(INITIAL_DYNAMIC_CONFIG + ".next"));
    directory.write(
        first, seats.stream().map(seat -> seat.line() + "\n").collect(Collectors.joining()));
    return first;
  }
}
