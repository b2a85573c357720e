package io.sandrift.volume.cli.mirroring;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The option {@code --address}, with which a site says where the other one reaches it. */
final class AddressOption {

  @Option(
      names = "--address",
      paramLabel = "URL",
      description =
          "Where the other site reaches this one's admin API, if not at the servers' own addresses, as behind NAT. Repeat for several.")
  private List<String> addresses = new ArrayList<>();

  List<String> all() {
    return addresses;
  }
}
