// The table of sessions, of the cluster or of one volume.
import { actionButton } from "../actions/dialog.js";
import { disconnectSession, moveSession } from "../actions/sessions.js";
import { withQuery } from "../data/api.js";
import { readCluster } from "../data/cluster.js";
import { isNotFound, read } from "../data/queries.js";
import { rateOf } from "../data/recent.js";
import { route } from "../data/route.js";
import { box, make } from "../ui/dom.js";
import { percent, rate, shortName, size } from "../ui/format.js";
import { buttonColumn, column, numberColumn, pager, pageWindow, table } from "../ui/table.js";
import { copyable, empty, link, moment, serverLink, small, volumeLink } from "../ui/widgets.js";

export const sessionLink = (id, client) => make("a", { href: `#/sessions/${id}`, title: client }, shortName(client));

export const sessionButtons = (id, kind) => [
  readCluster()?.servers.length > 1 && actionButton(moveSession, id, kind),
  actionButton(disconnectSession, id, kind),
];

export const noSessions = () =>
  empty(
    "No host is logged in. To mount a volume, run the first line on a server, and the second on a Linux host, as root:",
    copyable("sandrift attachment token VOLUME\nsandrift host attach --format ext4 --mount /mnt/VOLUME"),
    small("For other hosts, see “Mount it” on the ", link("#/volumes", "volume's page"), "."),
  );

const zoneCell = ({ host, server, crossingShare }) => [
  host && host !== server ? `${host} → ${server || "none"}` : server,
  crossingShare > 0 && box("", small(`${percent(crossingShare)} of reads cross`)),
];

function throughputCell(list, { id }) {
  const bytesOf = ({ sessions }) => sessions.filter((each) => each.id === id).map((each) => each.bytesRead + each.bytesWritten)[0];
  const bytesPerSecond = rateOf("sessions", list, bytesOf);
  return bytesPerSecond === undefined ? "–" : rate(bytesPerSecond);
}

export function sessionTable({ volume, server }) {
  const { search, sort = "client" } = route().query;
  const list = read(withQuery("/v1/sessions", { volume, server, search, sort, ...pageWindow() }), ["sessions"], {
    slot: `sessions of ${volume}`,
    seconds: 5,
  });
  const columns = [
    column("Client", ({ id, client, address }) => [sessionLink(id, client), box("", small(address))], {
      sort: "client",
      kind: "name",
    }),
    !volume && column("Volume", (session) => volumeLink(session.volume), { sort: "volume", kind: "text" }),
    column("Server", (session) => [serverLink(session.server), session.movingTo && small(` → ${session.movingTo}`)], {
      sort: "server",
    }),
    list?.sessions.some((session) => session.zones) &&
      column("Zone", ({ zones }) => zones && zoneCell(zones), { kind: "wide" }),
    column("Since", (session) => moment(session.since), { sort: "-since", kind: "wide" }),
    numberColumn("Throughput", (session) => throughputCell(list, session), { kind: "wide" }),
    numberColumn("Read", (session) => size(session.bytesRead), { sort: "-read", kind: "wide" }),
    numberColumn("Written", (session) => size(session.bytesWritten), { sort: "-written", kind: "wide" }),
    { ...buttonColumn((session) => sessionButtons(session.id, "quiet")), kind: "buttons wide" },
  ];
  const none = search || server ? empty("No session matches.") : volume ? empty("No host is logged in.") : noSessions();
  if (isNotFound(`sessions of ${volume}`)) return none;
  return [table(columns, list?.sessions, { key: (session) => session.id, sorted: sort, none }), pager(list?.total)];
}
