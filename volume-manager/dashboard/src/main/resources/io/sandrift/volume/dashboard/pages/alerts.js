// The open alerts, who is told of them, what is silenced, and where the audit log goes.
import { actionButton } from "../actions/dialog.js";
import {
  addChannel,
  AUDIT_KINDS,
  CHANNELS,
  endSilence,
  removeChannel,
  silence,
  SILENCES,
  startAuditCopy,
  stopAuditCopy,
  testChannel,
} from "../actions/notify.js";
import { supportBundle } from "../actions/support.js";
import { readAlerts } from "../data/cluster.js";
import { hasRole } from "../data/connection.js";
import { read } from "../data/queries.js";
import { box, make } from "../ui/dom.js";
import { ago, duration, many } from "../ui/format.js";
import { buttonColumn, column, table } from "../ui/table.js";
import { badge, empty, link, loading, moment, notice, pageHead, panel, prose, row, small, soft } from "../ui/widgets.js";

function alertLine(alert) {
  const { name, severity, server, since, summary, procedure } = alert;
  return make(
    "li",
    { "data-key": `${name} ${server}` },
    moment(since),
    box("", row(badge(name, severity === "critical" ? "bad" : "warn"), actionButton(silence, alert, "quiet")), make("p", {}, prose(summary), " ", procedure && link(procedure, "What to do"))),
  );
}

function alertsPanel() {
  const alerts = readAlerts();
  return panel(
    "Open",
    hasRole("admin") && link("#/history?kind=alert", "Earlier alerts"),
    !alerts ? loading() : alerts.length ? make("ul", { class: "feed" }, alerts.map(alertLine)) : soft("No alert is open."),
  );
}

function gets({ kind, everySeconds, onlyCritical }) {
  if (AUDIT_KINDS.includes(kind)) return "the audit log";
  if (everySeconds) return `a heartbeat every ${duration(everySeconds)}`;
  return onlyCritical ? "critical alerts" : "all alerts";
}

function lastDelivery({ error, waiting, lastDelivered }) {
  if (error) return badge(waiting ? `${many(waiting, "message")} waiting` : "failing", "bad");
  return lastDelivered ? ago(lastDelivered) : "–";
}

const CHANNEL_COLUMNS = [
  column("Name", ({ name, destination }) => [name, box("narrow", small(destination))], { kind: "name" }),
  column("Kind", ({ kind, format }) => (format ? `${kind} (${format})` : kind), { kind: "wide" }),
  column("To", (channel) => channel.destination, { kind: "text wide" }),
  column("Gets", gets, { kind: "wide" }),
  column("Last delivery", lastDelivery, { kind: "wide" }),
  buttonColumn((channel) => [testChannel, removeChannel].map((action) => actionButton(action, channel, "quiet"))),
];

function channelsPanel() {
  const channels = read(CHANNELS, ["alerts"])?.channels;
  return panel(
    "Who is told",
    actionButton(addChannel),
    table(CHANNEL_COLUMNS, channels, {
      key: (channel) => channel.name,
      none: empty("Nobody is told of alerts. An admin can add mail, a webhook or a heartbeat."),
    }),
    channels?.length > 0 && channels.every(({ kind }) => AUDIT_KINDS.includes(kind)) && soft("Nobody is told of alerts."),
    channels?.map(({ name, error }) => error && notice("bad", `${name} failed ${error}`)),
  );
}

const AUDIT_TONES = { ok: "good", sending: "info", failing: "bad" };

const AUDIT_COLUMNS = [
  column("Server", ({ server, to }) => [server, box("narrow", small(to))], { kind: "name" }),
  column("To", ({ to }) => to, { kind: "wide" }),
  column("State", ({ state, lost }) => row(badge(state, AUDIT_TONES[state]), lost > 0 && badge(`${lost} lost`, "bad"))),
  column("Waiting", ({ waiting }) => String(waiting)),
  column("Last delivery", ({ lastDelivered }) => (lastDelivered ? ago(lastDelivered) : "–"), { kind: "wide" }),
];

function auditPanel() {
  const status = read("/v1/audit/status", ["alerts"], { seconds: 5 });
  const rows = status?.servers.flatMap(({ server, copy, channels }) => [
    ...(copy ? [{ ...copy, server, to: copy.name ? `copy at ${copy.name}` : "copy", isCopy: true }] : []),
    ...channels.map((channel) => ({ ...channel, server, to: `channel ${channel.name}` })),
  ]);
  return panel(
    "Where the audit log goes",
    status && actionButton(status.copyEnabled ? stopAuditCopy : startAuditCopy),
    table(AUDIT_COLUMNS, rows, {
      key: ({ server, to }) => `${server} ${to}`,
      none: soft("Each server's audit log exists only on that server."),
    }),
    rows?.map(({ server, isCopy, error }) => isCopy && error && notice("bad", `The copy of ${server} fails: ${error}`)),
    rows?.length > 0 && status.missing.map(({ reason }) => notice("warn", reason)),
  );
}

const silenced = ({ alert, server, volume }) =>
  [alert || "Any alert", server && `at ${server}`, volume && `of ${volume}`].filter(Boolean).join(" ");

const SILENCE_COLUMNS = [
  column("What", silenced, { kind: "name" }),
  column("Until", ({ until }) => moment(until)),
  column("By", ({ by }) => by, { kind: "wide" }),
  column("Reason", ({ reason }) => reason, { kind: "text wide" }),
  buttonColumn((each) => actionButton(endSilence, each, "quiet")),
];

export const alertsPage = () => [
  pageHead("Alerts", { actions: actionButton(supportBundle) }),
  alertsPanel(),
  channelsPanel(),
  panel(
    "Silences",
    actionButton(silence),
    table(SILENCE_COLUMNS, read(SILENCES)?.silences, { key: ({ id }) => id, none: soft("Nothing is silenced.") }),
  ),
  auditPanel(),
];
