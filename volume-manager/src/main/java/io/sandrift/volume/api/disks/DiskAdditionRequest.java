package io.sandrift.volume.api.disks;

import io.sandrift.volume.api.ApiRequest;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Adds disks to a server.
 *
 * @param paths the mount points of empty file systems
 */
public record DiskAdditionRequest(
    Optional<String> server,
    List<String> paths,
    boolean directory,
    @Nullable String diskClass,
    boolean allowPlain)
    implements ApiRequest {}
