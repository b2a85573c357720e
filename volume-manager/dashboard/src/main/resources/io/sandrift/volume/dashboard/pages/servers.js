// The servers as cards, and one server.
import { actionButton } from "../actions/dialog.js";
import {
  beginMaintenance,
  drainServer,
  endMaintenance,
  removeServer,
  stopRisks,
  undrainServer,
} from "../actions/servers.js";
import { readCapacity, readCluster, readServers, serverIds } from "../data/cluster.js";
import { hasRole } from "../data/connection.js";
import { IDLE_PRESSURE, loadPoints, throughputOf } from "../data/load.js";
import { errorOf, read } from "../data/queries.js";
import { capacityFigures, usedCell } from "../parts/capacity.js";
import { disksPanel, serverBadges } from "../parts/disks.js";
import { partsChart } from "../parts/live-charts.js";
import { membersPanel } from "../parts/members.js";
import { scrubPanel } from "../parts/scrub.js";
import { zonesPanel } from "../parts/zones.js";
import { box, make } from "../ui/dom.js";
import { ago, count, many, micros, percent, rate, ratio, size, time } from "../ui/format.js";
import { isSaturated, PRESSURE_PARTS } from "../ui/pressure.js";
import {
  badge,
  button,
  facts,
  figures,
  gauge,
  link,
  loading,
  meter,
  notFound,
  notice,
  pageHead,
  panel,
  row,
  serverLink,
  soft,
  tabs,
} from "../ui/widgets.js";
import { logTab, settingsTab } from "./server-report.js";

const CHART_SECONDS = 300;

const badges = ({ id, state, maintenanceUntil, roles = [] }) => [
  serverBadges({ id, state }),
  maintenanceUntil && badge("maintenance", "info"),
  state !== "gone" && roles.filter((role) => role !== "draining").map((role) => badge(role, "info")),
];

function buttons({ id, state, load, removed, maintenanceUntil }) {
  if (maintenanceUntil) return [actionButton(endMaintenance, id), actionButton(beginMaintenance, id)];
  if (state === "gone") return !removed && [actionButton(beginMaintenance, id), actionButton(removeServer, id)];
  return (
    load && [
      actionButton(load.draining ? undrainServer : drainServer, id),
      serverIds().length > 1 && actionButton(beginMaintenance, id),
      serverIds().length > 1 && actionButton(removeServer, id),
    ]
  );
}

function pressure(load) {
  const cause = load.pressure >= IDLE_PRESSURE && `, from ${PRESSURE_PARTS[load.limitedBy]}`;
  const arriving = load.predicted > load.pressure + 0.005 && `; ${ratio(load.predicted)} with arriving sessions`;
  const words = isSaturated(load)
    ? [make("b", {}, "saturated"), cause]
    : [make("b", {}, ratio(load.pressure)), " pressure", cause, arriving];
  return box("pressure", soft(words), gauge(load.pressure, "Pressure"));
}

function activity({ id, state, load, missing, removed, maintenanceUntil }) {
  const maintenance =
    maintenanceUntil &&
    notice("warn", `It is in maintenance until ${time(maintenanceUntil)}. Its copies are not rebuilt meanwhile.`);
  if (maintenance && !load) return maintenance;
  if (removed) return notice("warn", "It is being removed: its copies are made anew at other servers.");
  if (state === "gone")
    return notice(
      "bad",
      "It is down. Start it again, or remove it if it won't come back.",
    );
  if (!load) return soft(missing ?? "Waiting for its first sample.");
  return [
    maintenance,
    missing && notice("warn", missing),
    pressure(load),
    facts({
      Sessions: link(`#/sessions?server=${id}`, many(load.sessions, "session")),
      IOPS: `${count(load.readsPerSecond ?? 0)} read, ${count(load.writesPerSecond ?? 0)} write`,
      Throughput: rate(throughputOf(load)),
      "Latency p50, p99": load.latencyP99Micros
        ? `${micros(load.latencyP50Micros)}, ${micros(load.latencyP99Micros)}`
        : "–",
      "In flight": `${(load.inFlight ?? 0).toFixed(1)} of ${count(load.knee ?? 0)} commands`,
      Processors: `${percent(load.cpu ?? 0)} in use`,
      Used: usedCell(load),
    }),
  ];
}

const card = (server) =>
  make(
    "section",
    { class: "panel card", "data-key": server.id },
    box("panel-head", make("h2", {}, serverLink(server.id)), row(badges(server))),
    activity(server),
    row(buttons(server)),
  );

export function serversPage() {
  const servers = readServers();
  const cards = servers ? box("cards", servers.map(card)) : loading();
  const toDisks = button("Go to the disks", () => document.querySelector('[data-key="Disks"]').scrollIntoView(), { class: "narrow" });
  return [pageHead("Servers", { actions: toDisks }), cards, disksPanel(), zonesPanel(), membersPanel(), scrubPanel()];
}

function stopPanel(id) {
  const path = `/v1/servers/${id}?names=5`;
  const server = read(path, ["maps", "servers"]);
  if (errorOf(path)) return panel("If it stops", null, notice("warn", "Not known at the moment."));
  const risks = server && stopRisks(server).map((risk) => notice("warn", risk));
  return panel(
    "If it stops",
    null,
    !risks
      ? loading()
      : risks.length
        ? risks
        : notice("good", "All data stay available. Drain it first, so that its hosts don't wait."),
  );
}

/** The preview of `sandrift cluster capacity --without`. */
function lossPanel(id) {
  const path = `/v1/capacity/without/${id}`;
  const loss = read(path, [], { seconds: 60 });
  if (errorOf(path)) return panel("If it is lost for good", null, notice("warn", "Not known at the moment."));
  if (!loss) return panel("If it is lost for good", null, loading());
  const named = (tone, words, volumes) => volumes.length > 0 && notice(tone, `${words}: ${volumes.slice(0, 5).join(", ")}${volumes.length > 5 ? ", …" : "."}`);
  const afterwards = loss.servers.map((each) => [each.id, usedCell({ ...each, usedBytes: each.usedBytesAfter })]);
  return panel(
    "If it is lost for good",
    null,
    named("bad", "These volumes stop", loss.stopped),
    named("warn", "Writes wait for the rebuild", loss.writesWait),
    named("warn", "These volumes can't be rebuilt", loss.notRebuilt),
    soft(`The rebuild copies ${size(loss.copiedBytes)}. Afterwards, the other servers use:`),
    facts(Object.fromEntries(afterwards)),
  );
}

function usagePanel({ id, load }) {
  const path = `/v1/servers/${id}/usage`;
  const usage = read(path);
  const title = "Memory and processors";
  if (errorOf(path)) return panel(title, null, notice("warn", "Not known at the moment."));
  if (!usage) return panel(title, null, loading());
  const { heapUsedBytes, heapMaxBytes, directBytes, processors, loadAverage } = usage;
  return panel(
    title,
    link("#/manual/operating/memory", "Sizing"),
    facts({
      "Java heap": box("with-meter", `${size(heapUsedBytes)} of ${size(heapMaxBytes)}`, meter(heapUsedBytes / heapMaxBytes, "Java heap")),
      "Direct memory": size(directBytes),
      "Processor use": `${percent(load.cpu ?? 0)} of ${many(processors, "processor")}`,
      "Load average": loadAverage >= 0 && loadAverage.toFixed(2),
    }),
  );
}

function detailsPanel({ id, portals, admin, peer, zone, version, started }) {
  return panel(
    "Details",
    [link(`#/volumes?server=${id}`, "Its volumes"), started && link(`#/trends?server=${id}`, "Its trends")],
    facts({
      Portals: portals?.join(", "),
      "Admin API": admin,
      "Peer address": peer,
      "Cluster id": readCluster()?.id,
      Zone: zone,
      Version: version,
      Started: started && `${time(started)}, ${ago(started)}`,
    }),
  );
}

export function serverPage(id, tab = "") {
  const servers = readServers();
  if (!servers) return loading();
  const server = servers.find((each) => each.id === id);
  if (!server) return notFound(`There is no server ${id}.`, link("#/servers", "See all servers"));
  const head = pageHead(id, { parent: link("#/servers", "Servers"), badges: badges(server), actions: buttons(server) });
  if (!server.load) return [head, activity(server), detailsPanel(server)];
  const parts = hasRole("admin") && tabs(`#/servers/${id}`, { "": "Summary", log: "Log", settings: "Settings" }, tab);
  if (parts && tab === "log") return [head, parts, logTab(id)];
  if (parts && tab === "settings") return [head, parts, settingsTab(id)];
  return [
    head,
    parts,
    figures(...capacityFigures(readCapacity()?.servers.find((each) => each.id === id))),
    box(
      "columns",
      panel("Now", null, activity(server)),
      partsChart(loadPoints(CHART_SECONDS), id),
      stopPanel(id),
      lossPanel(id),
      usagePanel(server),
      detailsPanel(server),
    ),
    disksPanel(id),
  ];
}
