package io.sandrift.load;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The external programs that tests drive, and how to install them. None is on the {@link TestPath}
 * until a test calls {@link #require}. Each also needs its package in {@code .ci/lib.sh}.
 */
public enum Program {
  CHROMIUM(debian("chromium-driver"), "chromedriver"),
  COMPOSE(debian("docker-compose"), "docker-compose"),
  CRYPTSETUP(debian("cryptsetup-bin"), "cryptsetup"),
  DPKG(debian("dpkg"), "dpkg-deb"),
  E2FSPROGS(debian("e2fsprogs"), "mkfs.ext4 e2fsck resize2fs debugfs dumpe2fs chattr"),
  ETCD(conda("etcd"), "etcd"),
  FDISK(debian("fdisk"), "sfdisk partx"),
  GCC(debian("gcc libc6-dev"), "gcc", "echo '#include <stdio.h>' | \"$0\" -E -"),
  GLEWLWYD(unpacked("glewlwyd"), "glewlwyd sqlite3"),
  HAPROXY(debian("haproxy"), "haproxy"),
  IP(debian("iproute2"), "ip"),
  JQ(debian("jq"), "jq"),
  KEYCLOAK("unpack org.keycloak:keycloak-quarkus-dist from Maven Central", "kc.sh"),
  KUBECTL(debian("kubernetes-client"), "kubectl"),
  KUBERNETES(conda("kubernetes-server"), "kube-apiserver kube-controller-manager"),
  LEMONLDAP(unpacked("liblemonldap-ng-portal-perl"), "lemonldap-ng-sessions plackup"),
  LIBISCSI(debian("libiscsi-bin"), "iscsi-ls iscsi-inq iscsi-perf iscsi-swp iscsi-test-cu"),
  MINIO(conda("minio-server"), "minio"),
  NFT(debian("nftables"), "nft"),
  OPENSEARCH(
      "unpack org.opensearch.distribution.integ-test-zip:opensearch from Maven Central",
      "opensearch"),
  OPENSSL(debian("openssl"), "openssl"),
  PERL(debian("libwww-perl libjson-perl"), "prove", "perl -MLWP -MJSON -e 1"),
  PERLCRITIC(debian("libperl-critic-perl"), "perlcritic"),
  PROMETHEUS(debian("prometheus"), "prometheus promtool"),
  PYTHON(debian("python3"), "python3"),
  PYTHON_FOR_BACKUPS(
      debian("python3-cryptography python3-zstandard"),
      "python3",
      "\"$0\" -c 'import cryptography, zstandard'"),
  /** With its iSCSI driver. */
  QEMU(
      debian("qemu-utils qemu-block-extra"),
      "qemu-img qemu-io",
      "! qemu-img info iscsi:// 2>&1 | grep -E 'Unknown protocol|Unable to load'"),
  QEMU_DAEMON(debian("qemu-system-common"), "qemu-storage-daemon"),
  QEMU_IMG(debian("qemu-utils"), "qemu-img"),
  RSYNC(debian("rsync"), "rsync"),
  /** With its OpenSSL driver. */
  RSYSLOG(
      debian("rsyslog rsyslog-openssl"),
      "rsyslogd",
      "ls /usr/lib*/rsyslog /usr/lib/*/rsyslog | grep lmnsd_ossl"),
  SEAWEEDFS(conda("seaweedfs"), "weed"),
  SHELLCHECK(debian("shellcheck"), "shellcheck"),
  SYSLOG_NG("unpack Debian's syslog-ng-core, which conflicts with rsyslog", "syslog-ng"),
  TGT(debian("tgt"), "tgtd tgtadm"),
  XFSPROGS(debian("xfsprogs"), "mkfs.xfs xfs_growfs xfs_io xfs_logprint"),
  XZ(debian("xz-utils"), "xz"),
  /** Debian's, with its files in /etc. */
  ZOOKEEPER(debian("zookeeper"), "zooinspector"),
  ZSTD(debian("zstd"), "zstd");

  private final String installation;
  private final String commands;
  private final @Nullable String probe;

  Program(String installation, String commands) {
    this(installation, commands, null);
  }

  /**
   * @param probe a script that fails if the command in $0 lacks a part that is packaged apart
   */
  Program(String installation, String commands, @Nullable String probe) {
    this.installation = installation;
    this.commands = commands;
    this.probe = probe;
  }

  /**
   * Puts the program on the PATH until this test ends, or its class if called before all tests.
   * Skips the test if the machine lacks the program. It fails instead where the variable
   * SANDRIFT_REQUIRE_TOOLS is set, as in CI.
   */
  public void require() {
    for (String command : commands.split(" ")) {
      Optional<Path> found = TestPath.onMachine(command).filter(this::isComplete).findFirst();
      if (found.isEmpty()) {
        String advice = command + SkippedTests.IS_MISSING + installation;
        if (System.getenv("SANDRIFT_REQUIRE_TOOLS") != null) {
          fail(advice);
        }
        abort(advice);
      }
      TestPath.add(found.get());
    }
  }

  /**
   * The file of the first command, for finding the program's other files. Call {@link #require}
   * first.
   */
  public Path location() throws IOException {
    return TestPath.onMachine(commands.split(" ", 2)[0]).findFirst().orElseThrow().toRealPath();
  }

  private boolean isComplete(Path command) {
    if (probe == null) {
      return true;
    }
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", probe, command.toString())
            .redirectInput(new File("/dev/null"))
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectErrorStream(true);
    builder.environment().put("PATH", TestPath.OF_MACHINE);
    try {
      return builder.start().onExit().orTimeout(1, TimeUnit.MINUTES).join().exitValue() == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String debian(String packages) {
    return "apt-get install " + packages;
  }

  private static String unpacked(String name) {
    return "unpack Debian's " + name + ", as '.ci/run sso' does";
  }

  private static String conda(String packages) {
    return "micromamba install " + packages;
  }
}
