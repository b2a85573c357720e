package io.sandrift.volume.api.audit;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Schema;
import org.jspecify.annotations.Nullable;

/** Turns the second copy of the audit log on or off. */
public record AuditCopyRequest(@Schema(required = true) @Nullable Boolean enabled)
    implements ApiRequest {}
