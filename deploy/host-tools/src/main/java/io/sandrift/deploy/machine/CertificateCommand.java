package io.sandrift.deploy.machine;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.server.node.member.ClusterEndpoints;
import io.sandrift.server.node.member.LocalNames;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.PemFiles;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputOption;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift cluster certificate}: installs or removes the administrator's own TLS certificate
 * for the dashboard and the admin API.
 */
@Command(
    name = "certificate",
    description = {
      "Give the dashboard and the admin API of all machines a certificate of your own, without a restart.",
      "",
      "Callers get it when they use one of its host names. Those that use an IP address keep the cluster's certificate. Repeat this to renew it. Needs root.",
      "",
      "The private key is stored in ZooKeeper and on every machine, witnesses too. Use a key that serves nothing else."
    },
    exitCodeList = {"4:this machine is in no cluster", "6:this user may not do it"},
    footer = {
      "  sandrift cluster certificate fullchain.pem privkey.pem",
      "  sandrift cluster certificate --remove"
    })
final class CertificateCommand implements Runnable {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "CERTIFICATE",
      description = "A file in PEM: the certificate and any intermediate ones, in any order.")
  private @Nullable Path certificate;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "KEY",
      description = "Its private key, without a password (default: in the same file).")
  private @Nullable Path key;

  @Option(names = "--remove", description = "Use only the cluster's certificates again.")
  private boolean isRemoval;

  @Mixin private MachineOptions options;
  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  CertificateCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    LocalMachine.run(options, spec, this::carryOut);
  }

  private void carryOut(LocalMachine local)
      throws IOException, GeneralSecurityException, SetupException {
    Path file = certificate;
    if (isRemoval == (file != null)) {
      throw new CommandFailure(ExitCode.USAGE, "give either a certificate's file, or --remove");
    }
    if (file == null) {
      store(local, "");
      LocalMachine.print(
          spec,
          output.format(),
          "The cluster's certificates serve all names again.",
          Map.of("names", List.of()));
      return;
    }
    KeyStore.PrivateKeyEntry pair = read(file);
    List<X509Certificate> chain =
        PemFiles.chain(
            Stream.of(pair.getCertificateChain()).map(X509Certificate.class::cast).toList());
    X509Certificate own = chain.get(0);
    Instant end = validUntil(chain, Instant.now());
    List<String> names =
        PemFiles.names(own).stream()
            .filter(name -> LocalNames.isHostName(name.replaceFirst("^\\*\\.", "")))
            .toList();
    if (names.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          file
              + " has no host name as a subject alternative name; a certificate for IP addresses goes into the setting admin.tls.certificate");
    }
    if (names.stream().anyMatch(name -> name.startsWith("*."))) {
      local.tell(
          "Warning: every machine of the cluster gets this wildcard's key, and could pose as any site in that domain. Prefer a certificate for the cluster's names alone.");
    }
    if (chain.size() == 1 && !PemFiles.isRoot(own)) {
      local.tell(
          "Warning: %s lacks the certificate of its issuer, '%s'. Unless browsers trust that one itself, repeat this with the full chain."
              .formatted(file, own.getIssuerX500Principal()));
    }
    store(local, PemFiles.text(pair));
    LocalMachine.print(
        spec,
        output.format(),
        "Within seconds, the servers use it for %s. It is valid until %s."
            .formatted(Words.listed(names), end),
        Map.of("names", names, "end", end));
  }

  /**
   * @throws CommandFailure if browsers would refuse the chain now
   */
  static Instant validUntil(List<X509Certificate> chain, Instant now) {
    for (X509Certificate each : chain) {
      Instant begin = each.getNotBefore().toInstant();
      if (begin.isAfter(now)) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "the certificate '%s' is valid only from %s; repeat this then, or correct this machine's clock"
                .formatted(each.getSubjectX500Principal(), begin));
      }
    }
    X509Certificate first = PemFiles.firstToExpire(chain);
    Instant end = first.getNotAfter().toInstant();
    if (end.isBefore(now)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the %scertificate '%s' expired at %s; get a new one"
              .formatted(
                  first.equals(chain.get(0)) ? "" : "intermediate ",
                  first.getSubjectX500Principal(),
                  end));
    }
    return end;
  }

  private KeyStore.PrivateKeyEntry read(Path file) {
    try {
      return PemFiles.pair(file, key == null ? file : key);
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the certificate can't be used: %s; expected PEM, and its key without a password ('openssl pkey' removes one)"
              .formatted(e.getMessage()),
          e);
    }
  }

  private static void store(LocalMachine local, String pem) throws IOException, SetupException {
    MachineState state = local.requireMember();
    ClusterEndpoints own = ClusterEndpoints.of(local.directory, state);
    try (CuratorFramework client = local.connect(state)) {
      ClusterEndpoints.table(client)
          .update(ClusterEndpoints.KEY, found -> Optional.of(found.orElse(own).withDashboard(pem)));
    }
  }
}
