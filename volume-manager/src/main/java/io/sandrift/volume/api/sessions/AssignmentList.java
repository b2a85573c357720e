package io.sandrift.volume.api.sessions;

import java.util.List;

/** The last decisions of all servers, the newest first. */
public record AssignmentList(List<AssignmentView> assignments) {}
