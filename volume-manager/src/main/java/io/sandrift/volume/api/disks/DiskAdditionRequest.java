package io.sandrift.volume.api.disks;

import io.sandrift.volume.api.ApiRequest;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Adds disks to a server.
 *
 * @param server by default the one that is asked
 * @param paths the mount points of empty file systems
 * @param directory accept plain directories, for trials
 * @param diskClass by default ssd or hdd, as Linux says
 * @param allowPlain accept disks without encryption in a cluster that encrypts
 */
public record DiskAdditionRequest(
    Optional<String> server,
    List<String> paths,
    boolean directory,
    @Nullable String diskClass,
    boolean allowPlain)
    implements ApiRequest {}
