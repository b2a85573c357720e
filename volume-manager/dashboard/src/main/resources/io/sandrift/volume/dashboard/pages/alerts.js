// The open alerts, who is told of them, and what is silenced.
import { actionButton } from "../actions/dialog.js";
import { addChannel, CHANNELS, endSilence, removeChannel, silence, SILENCES, testChannel } from "../actions/notify.js";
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

function gets({ everySeconds, onlyCritical }) {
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
    channels?.map(({ name, error }) => error && notice("bad", `${name} failed ${error}`)),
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
];
