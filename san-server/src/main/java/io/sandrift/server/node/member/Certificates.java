package io.sandrift.server.node.member;

import io.sandrift.volume.files.CertificateAuthorities;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * Issues the X.509 certificates (RFC 5280) of the cluster's certificate authority and its machines.
 * A "name" here is a host name or an IP address.
 */
final class Certificates {
  private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(30 * 365);

  /** Certificates begin this early, which allows for wrong clocks. */
  private static final Duration BACKDATING = Duration.ofDays(2);

  private static final SecureRandom SERIALS = new SecureRandom();

  private Certificates() {}

  static KeyStore.PrivateKeyEntry newAuthority(Instant now)
      throws IOException, GeneralSecurityException {
    KeyPair keys = newKeys();
    X500Principal name =
        new X500Principal(CertificateAuthorities.CLUSTER_SUBJECT + Secrets.random(4));
    X509v3CertificateBuilder draft =
        authorityDraft(name, keys.getPublic(), now.minus(BACKDATING), now.plus(AUTHORITY_LIFETIME));
    return new KeyStore.PrivateKeyEntry(
        keys.getPrivate(), new Certificate[] {sign(draft, keys.getPrivate())});
  }

  /**
   * Returns another certificate of the same authority, with name constraints that permit only these
   * names.
   *
   * @param names at least one host name and one address, since a kind that is absent isn't limited
   */
  static X509Certificate withNameConstraints(
      KeyStore.PrivateKeyEntry authority, Collection<String> names)
      throws IOException, GeneralSecurityException {
    X509Certificate own = (X509Certificate) authority.getCertificate();
    GeneralSubtree[] permitted =
        names.stream()
            .map(
                name ->
                    IPAddress.isValid(name)
                        ? new GeneralName(
                            GeneralName.iPAddress, name + (name.contains(":") ? "/128" : "/32"))
                        : general(name))
            .map(GeneralSubtree::new)
            .toArray(GeneralSubtree[]::new);
    // A name permits all below it: a machine called "app" would open a whole top-level domain.
    GeneralSubtree[] excluded =
        names.stream()
            .filter(name -> !IPAddress.isValid(name))
            .map(name -> "." + name)
            .filter(below -> names.stream().noneMatch(name -> name.endsWith(below)))
            .map(below -> new GeneralSubtree(general(below)))
            .toArray(GeneralSubtree[]::new);
    return sign(
        authorityDraft(
                own.getSubjectX500Principal(),
                own.getPublicKey(),
                own.getNotBefore().toInstant(),
                own.getNotAfter().toInstant())
            .addExtension(
                Extension.nameConstraints, true, new NameConstraints(permitted, excluded)),
        authority.getPrivateKey());
  }

  /** Makes a key, and a certificate with which its holder is both server and client. */
  static KeyStore.PrivateKeyEntry issue(
      KeyStore.PrivateKeyEntry authority,
      String holder,
      Collection<String> names,
      Instant now,
      Duration lifetime)
      throws IOException, GeneralSecurityException {
    X509Certificate issuer = (X509Certificate) authority.getCertificate();
    KeyPair keys = newKeys();
    X509v3CertificateBuilder draft =
        draft(
                issuer.getSubjectX500Principal(),
                new X500Principal("CN=" + holder),
                keys.getPublic(),
                now.minus(BACKDATING),
                now.plus(lifetime))
            .addExtension(
                Extension.authorityKeyIdentifier,
                false,
                new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(issuer.getPublicKey()))
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(
                    names.stream().map(Certificates::general).toArray(GeneralName[]::new)));
    return new KeyStore.PrivateKeyEntry(
        keys.getPrivate(), new Certificate[] {sign(draft, authority.getPrivateKey()), issuer});
  }

  private static GeneralName general(String name) {
    return new GeneralName(
        IPAddress.isValid(name) ? GeneralName.iPAddress : GeneralName.dNSName, name);
  }

  private static X509v3CertificateBuilder authorityDraft(
      X500Principal name, PublicKey key, Instant start, Instant end)
      throws IOException, GeneralSecurityException {
    return draft(name, name, key, start, end)
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
        .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
  }

  private static X509v3CertificateBuilder draft(
      X500Principal issuer, X500Principal subject, PublicKey key, Instant start, Instant end)
      throws IOException, GeneralSecurityException {
    return new JcaX509v3CertificateBuilder(
            issuer, new BigInteger(127, SERIALS), Date.from(start), Date.from(end), subject, key)
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key))
        .addExtension(
            Extension.extendedKeyUsage,
            false,
            new ExtendedKeyUsage(
                new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private static X509Certificate sign(X509v3CertificateBuilder draft, PrivateKey key)
      throws GeneralSecurityException {
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(draft.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException("the authority's key can't sign: " + e.getMessage(), e);
    }
  }
}
