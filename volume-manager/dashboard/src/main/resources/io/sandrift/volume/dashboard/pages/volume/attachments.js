// The hosts that a platform has given a volume to.
import { attachHost, detachHost, inviteHost } from "../../actions/attachments.js";
import { actionButton } from "../../actions/dialog.js";
import { read } from "../../data/queries.js";
import { buttonColumn, column, table } from "../../ui/table.js";
import { badge, loading, moment, panel, soft } from "../../ui/widgets.js";

const mode = ({ exclusive, readOnly }) => (exclusive ? "exclusive" : "shared") + (readOnly ? ", read-only" : "");

export function attachmentsPanel(volume) {
  const answer = read(`/v1/volumes/${volume}/attachments`, ["access", "sessions"]);
  const columns = [
    column("Host", ({ host }) => host, { kind: "name" }),
    column("State", ({ state }) => badge(state, state === "attached" ? "good" : "warn")),
    column("Mode", mode, { kind: "text" }),
    column("Last heard", ({ lastHeard }) => (lastHeard ? moment(lastHeard) : "not logged in")),
    column("Initiator", ({ initiator }) => initiator, { kind: "text" }),
    buttonColumn((attachment) => actionButton(detachHost, attachment, "quiet")),
  ];
  const none = soft("No host is attached. Kubernetes and Proxmox attach their nodes here.");
  return panel(
    "Attachments",
    [actionButton(inviteHost, { volume }), actionButton(attachHost, { volume })],
    answer ? table(columns, answer.attachments, { key: ({ host }) => host, none }) : loading(),
  );
}
