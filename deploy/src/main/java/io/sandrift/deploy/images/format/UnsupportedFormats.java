package io.sandrift.deploy.images.format;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Recognises files that cannot be imported, such as archives and encrypted files, and says how to
 * convert them.
 */
public final class UnsupportedFormats {

  private record Format(Predicate<FirstBytes> signature, String nameAndAdvice) {}

  private static final String CONVERT = "convert it with 'qemu-img convert -O raw FILE disk.img'";

  private static final List<Format> ALL =
      List.of(
          new Format(
              first -> first.hasText(257, "ustar"),
              "a tar archive, as an OVA is too; take the disk or the export out with 'tar -xf FILE'"),
          new Format(
              first -> first.hasHex(0, "504b0304"), "a zip archive; unpack it with 'unzip FILE'"),
          new Format(
              first -> first.hasHex(0, "377abcaf271c"), "a 7z archive; unpack it with '7z x FILE'"),
          new Format(
              first -> first.hasHex(0, "526172211a07"),
              "a RAR archive; unpack it with 'unrar x FILE'"),
          new Format(
              first -> first.hasHex(0, "894c5a4f000d0a"),
              "compressed with lzop; unpack it with 'lzop -d FILE'"),
          new Format(
              first -> first.hasHex(0, "564d4100"),
              "a Proxmox VMA archive; unpack it with 'vma extract FILE DIRECTORY'"),
          new Format(
              first ->
                  first.hasText(0, "age-encryption.org/") || first.hasText(0, "-----BEGIN AGE "),
              "encrypted with age; decrypt it with 'age -d'"),
          new Format(
              UnsupportedFormats::isOpenPgp, "encrypted with OpenPGP; decrypt it with 'gpg -d'"),
          new Format(
              first -> first.hasText(0, "Salted__"),
              "encrypted with OpenSSL; decrypt it with 'openssl enc -d'"),
          new Format(
              first ->
                  first.hasText(0, "# Disk DescriptorFile")
                      || (first.textAt(0).contains("createType=")
                          && first.textAt(0).contains("CID=")),
              "a VMDK descriptor, whose data are in other files; import the -flat.vmdk file if"
                  + " there is only one, or "
                  + CONVERT),
          new Format(
              first -> first.hasText(0, "COWD") || first.hasHex(0, "bebafeca00000000"),
              "a VMDK snapshot, which holds only the changes to another file; consolidate the"
                  + " machine's snapshots first"),
          new Format(first -> first.hasHex(0, "51454400"), "a QED image; " + CONVERT),
          new Format(first -> first.hasHex(0, "514649fb00000001"), "a qcow 1 image; " + CONVERT),
          new Format(
              first -> first.hasText(0, "WithoutFreeSpace") || first.hasText(0, "WithouFreSpacExt"),
              "a Parallels image; " + CONVERT));

  private UnsupportedFormats() {}

  /** What the file is and what to do with it, to follow "it is". */
  public static Optional<String> describe(FirstBytes first) {
    return ALL.stream()
        .filter(format -> format.signature().test(first))
        .map(Format::nameAndAdvice)
        .findFirst();
  }

  /** Armoured, or the first packet that gpg writes for a passphrase, an RSA key or Curve25519. */
  private static boolean isOpenPgp(FirstBytes first) {
    return first.hasText(0, "-----BEGIN PGP MESSAGE")
        || first.hasHex(0, "8c0d04")
        || first.hasHex(0, "85010c03")
        || first.hasHex(0, "85018c03")
        || first.hasHex(0, "85020c03")
        || first.hasHex(0, "845e03");
  }
}
