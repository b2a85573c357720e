// Who uses a volume and from where, and who may.
import { allowHost, closeVolume, denyHost, forgetRule, openVolume, removeChap, setChap } from "../../actions/access.js";
import { actionButton } from "../../actions/dialog.js";
import { hasRole } from "../../data/connection.js";
import { read } from "../../data/queries.js";
import { sessionTable } from "../../parts/sessions.js";
import { buttonColumn, column, table } from "../../ui/table.js";
import { link, loading, notice, panel, soft, stateBadge } from "../../ui/widgets.js";
import { attachmentsPanel } from "./attachments.js";

function rulesPanel(access) {
  const columns = [
    column("Rule", (rule) => stateBadge(rule.allow ? "allow" : "deny")),
    column("Initiator", (rule) => rule.initiator || "any", { kind: "text" }),
    column("From", (rule) => rule.network || "anywhere", { kind: "text" }),
    buttonColumn((rule) => actionButton(forgetRule, { access, rule }, "quiet")),
  ];
  const closed = access.rules.some((rule) => rule.allow)
    ? "Only hosts that a rule allows may log in. A rule that denies is stronger."
    : "No host may log in yet.";
  const who = access.chapUsers.length > 0 ? "every host with a CHAP secret" : "every host";
  const usual = access.open ? `Open: ${who} may log in, unless a rule denies it.` : closed;
  return panel(
    "Who may use it",
    [allowHost, denyHost, access.open ? closeVolume : openVolume].map((action) => actionButton(action, access)),
    notice("info", access.attachedHosts ? "Only attached hosts may log in, unless a rule denies them." : usual),
    access.rules.length > 0 && table(columns, access.rules, { key: (rule) => `${rule.initiator} ${rule.network}` }),
  );
}

function chapPanel(access) {
  const users = access.chapUsers.map((user) => ({ user }));
  if (access.mutualUser) users.push({ user: access.mutualUser, mutual: true });
  const columns = [
    column("User", ({ user }) => user, { kind: "name" }),
    column(
      "Used by",
      ({ user, mutual }) =>
        mutual ? "the target (mutual CHAP)" : (access.chapInitiators?.[user]?.join(", ") ?? "any initiator"),
      { kind: "text" },
    ),
    buttonColumn((entry) => actionButton(removeChap, { access, ...entry }, "quiet")),
  ];
  const none = access.attachedHosts
    ? "There is no CHAP user. An attached host has its own secret, if it was given one."
    : "There is no CHAP user: hosts log in without a secret.";
  return panel(
    "CHAP",
    actionButton(setChap, access),
    table(columns, users, { none: soft(none) }),
  );
}

export function accessTab({ name }) {
  const access = read(`/v1/volumes/${name}/access`, ["access"]);
  return [
    panel(
      "Who uses it",
      hasRole("admin") && link(`#/volumes/${name}/history?kind=login`, "Refused logins"),
      sessionTable({ volume: name }),
    ),
    attachmentsPanel(name),
    access ? [rulesPanel(access), chapPanel(access)] : loading(),
  ];
}
