package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.setup.ClusterDirectory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Makes keys and certificates with Java's {@code keytool}, since Java has no API that signs them.
 * Keys pass through a private file, and its password through the environment. Blocks for about a
 * second.
 */
final class Keytool {

  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(30 * 365);
  private static final String PASSWORD_VARIABLE = "KEYSTORE_PASSWORD";
  private static final DateTimeFormatter START =
      DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final ClusterDirectory directory;

  Keytool(ClusterDirectory directory) {
    this.directory = directory;
  }

  KeyStore.PrivateKeyEntry newAuthority(Instant now) throws IOException, GeneralSecurityException {
    return generate(
        null,
        "Sandrift authority " + Secrets.random(4),
        now,
        AUTHORITY_LIFETIME,
        List.of("-ext", "bc:critical=ca:true", "-ext", "ku:critical=keyCertSign"));
  }

  /** Makes a certificate with which a machine is both server and client. */
  KeyStore.PrivateKeyEntry newCertificate(
      KeyStore.PrivateKeyEntry authority, Machine machine, Instant now, Duration lifetime)
      throws IOException, GeneralSecurityException {
    return generate(
        authority,
        machine.name(),
        now,
        lifetime,
        List.of(
            "-signer",
            "authority",
            "-ext",
            "san=ip:%s,dns:%s,ip:127.0.0.1,dns:localhost"
                .formatted(machine.address(), machine.name()),
            "-ext",
            "eku=serverAuth,clientAuth"));
  }

  private KeyStore.PrivateKeyEntry generate(
      KeyStore.@Nullable PrivateKeyEntry authority,
      String name,
      Instant now,
      Duration lifetime,
      List<String> options)
      throws IOException, GeneralSecurityException {
    String password = Secrets.random(16);
    KeyStore.PasswordProtection protection =
        new KeyStore.PasswordProtection(password.toCharArray());
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    if (authority != null) {
      store.setEntry("authority", authority, protection);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    store.store(bytes, protection.getPassword());
    Path file = directory.path().resolve("keytool-" + ProcessHandle.current().pid() + ".p12");
    // keytool counts whole days. Starting at least a day early also allows for wrong clocks.
    long days = lifetime.toDays() + 2;
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-J-Duser.timezone=UTC", "-J-Duser.language=en", "-J-Duser.country=US"));
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair", "-alias", "new"));
    command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1", "-dname", "CN=" + name));
    command.addAll(
        List.of("-startdate", START.format(now.plus(lifetime).minus(Duration.ofDays(days)))));
    command.addAll(List.of("-validity", Long.toString(days)));
    command.addAll(List.of("-keystore", file.toString(), "-storepass:env", PASSWORD_VARIABLE));
    command.addAll(options);
    try {
      directory.write(file, bytes.toByteArray());
      run(command, password);
      return (KeyStore.PrivateKeyEntry)
          KeyStore.getInstance(file.toFile(), protection.getPassword()).getEntry("new", protection);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private static void run(List<String> command, String password) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put(PASSWORD_VARIABLE, password);
    Process process = builder.start();
    try {
      process.getOutputStream().close();
      if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IOException(command.get(0) + " hangs");
      }
      if (process.exitValue() != 0) {
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        throw new IOException(command.get(0) + " has failed: " + output.strip());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while a certificate was made", e);
    } finally {
      process.destroyForcibly();
    }
  }
}
