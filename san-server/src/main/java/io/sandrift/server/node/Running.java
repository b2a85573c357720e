package io.sandrift.server.node;

import io.sandrift.load.membership.Member;
import io.sandrift.server.distribution.ClientTransfer;
import io.sandrift.server.hosting.ServedVolumes;
import io.sandrift.server.settings.HostPort;
import io.sandrift.volume.catalog.VolumeCatalog;
import java.util.List;
import java.util.function.Supplier;

/**
 * A handle to a started server: its addresses, and the services that an embedding program may use.
 *
 * @param self the server as the others see it, with its actual ports
 * @param peers where it listens for other servers; the advertised address may differ
 * @param members all servers that are registered now
 * @param zookeeper the ZooKeeper that it uses, and whether that is embedded
 * @param clients for programs inside the server that hand clients over to other servers
 */
public record Running(
    Member self,
    HostPort peers,
    Supplier<List<Member>> members,
    String zookeeper,
    VolumeCatalog catalog,
    ServedVolumes volumes,
    ClientTransfer clients) {}
