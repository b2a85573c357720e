package io.sandrift.volume.api.audit;

import io.sandrift.volume.api.AnswerOf;

/** Whether each server's audit log is to have a second copy at another server. */
@AnswerOf("PUT /v1/audit/copy")
public record AuditCopyView(boolean enabled) {}
