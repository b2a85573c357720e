package io.sandrift.volume.api.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sandrift.volume.api.MissingServer;
import java.util.List;

/**
 * The attachments of a volume, the oldest first.
 *
 * @param missing servers that didn't answer; they may have further sessions
 */
public record AttachmentList(
    String volume,
    List<AttachmentView> attachments,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<MissingServer> missing) {}
