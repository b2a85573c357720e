package io.sandrift.volume.api.audit;

/** Whether each server's audit log is to have a second copy at another server. */
public record AuditCopySettingView(boolean enabled) {}
