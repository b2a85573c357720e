// The list of volumes. The server searches, sorts and cuts it into pages.
import { actionButton } from "../actions/dialog.js";
import { labelSeveral, protectSeveral, snapshotSeveral } from "../actions/several.js";
import { createVolume } from "../actions/volumes.js";
import { withQuery } from "../data/api.js";
import { classNames, readCluster, readPolicies, serverIds, usedBytesOf } from "../data/cluster.js";
import { hasRole } from "../data/connection.js";
import { isNotFound, read } from "../data/queries.js";
import { route } from "../data/route.js";
import { labelLinks, limitMeter, volumeBadges } from "../parts/volumes.js";
import { colourOf } from "../ui/colours.js";
import { box, make } from "../ui/dom.js";
import { count, many, rate, setRate, size } from "../ui/format.js";
import { selection } from "../ui/selection.js";
import { asChoices, column, filter, numberColumn, pager, pageWindow, searchBox, table } from "../ui/table.js";
import { empty, link, pageHead, row, small, volumeLink } from "../ui/widgets.js";

function besideLimit(used = 0, limit, format, formatLimit = format) {
  return limit
    ? box("with-meter", format(used), small(` of ${formatLimit(limit)}`), limitMeter(used, limit))
    : used
      ? format(used)
      : "–";
}

/** Which server leads how many of its partitions. */
function spread({ name, servers = {} }) {
  const shares = Object.entries(servers);
  const words = `Partitions: ${shares.map(([id, partitions]) => `${partitions} at ${id}`).join(", ")}`;
  return make(
    "a",
    { class: "spread", href: `#/volumes/${name}/replicas`, title: words, "aria-label": words },
    shares.map(([id, partitions]) => make("i", { style: { flexGrow: partitions, background: colourOf(id) } })),
  );
}

/** How many it has, and should have. A volume that isn't placed yet has none. */
function copies({ redundancy, replicas }) {
  return `${redundancy?.copies ?? 0}/${replicas}`;
}

/** The labels are below the name, because a column of their own doesn't fit on a laptop's screen. */
function nameAndLabels(volume) {
  const labels = labelLinks(volume);
  return [volumeLink(volume.name), labels && box("labels wide", labels)];
}

const COLUMNS = [
  column("Name", nameAndLabels, { sort: "name", kind: "name" }),
  column("State", (volume) => row(volumeBadges(volume)), { sort: "health" }),
  numberColumn("Size", (volume) => size(volume.sizeBytes), { sort: "-size" }),
  numberColumn("Used", (volume) => (volume.countedAt ? small("shared") : size(usedBytesOf(volume))), {
    sort: "-used",
    kind: "wide",
  }),
  numberColumn("Copies", copies, { sort: "-replicas", kind: "wide" }),
  numberColumn("Sessions", (volume) => count(volume.sessions), { sort: "-sessions", kind: "wide" }),
  numberColumn("IOPS", ({ use, limits }) => besideLimit(use?.iops, limits?.maxIops, count), { sort: "-iops", kind: "wide" }),
  numberColumn("Throughput", ({ use, limits }) => besideLimit(use?.bytesPerSecond, limits?.maxBytesPerSecond, rate, setRate), {
    sort: "-throughput",
    kind: "wide",
  }),
  column("Class", (volume) => volume.serviceClass, { sort: "class", kind: "wide" }),
  column("Map", spread, { kind: "wide" }),
];

const ticks = selection();

const selectionBar = (names) =>
  row(
    small(names.length > 0 ? `${many(names.length, "volume")} selected` : "Tick volumes to act on several at once."),
    names.length > 0 && [snapshotSeveral, labelSeveral, protectSeveral].map((action) => actionButton(action, names)),
  );

export function volumesPage() {
  const { search, state, server, label, class: serviceClass, sort = "name" } = route().query;
  const filters = { search, state, server, label, class: serviceClass };
  const list = read(withQuery("/v1/volumes", { ...filters, sort, ...pageWindow() }), ["volumes", "maps", "sessions"], {
    slot: "volumes",
  });
  const shown = list?.volumes.map((volume) => volume.name) ?? [];
  const ticked = ticks(shown);
  const maySelect = hasRole("operator") && shown.length > 1;
  const columns = [maySelect && ticked.column, ...COLUMNS];
  const cluster = readCluster();
  const states = Object.keys(cluster?.volumeCounts ?? {}).filter((state) => state !== "unconfirmed");
  const none = Object.values(filters).some(Boolean)
    ? empty("No volume matches.", link("#/volumes", "Show all"))
    : empty("There is no volume yet. Create one, then say which hosts may mount it.", actionButton(createVolume));
  return [
    pageHead("Volumes", { actions: actionButton(createVolume, null, "primary") }),
    box(
      "panel",
      box(
        "toolbar",
        searchBox("Search by name, class or label"),
        filter("state", "State", { "": "Any state", ...asChoices(states) }),
        filter("class", "Service class", { "": "Any class", ...asChoices(classNames(readPolicies())) }),
        filter("server", "Server", { "": "Any server", ...asChoices(serverIds()) }),
        label && filter("label", "Label", { "": "Any label", ...asChoices([label]) }),
      ),
      maySelect && box("selection", selectionBar(ticked.names)),
      isNotFound("volumes") ? none : table(columns, list?.volumes, { key: (volume) => volume.name, sorted: sort, none }),
      pager(list?.total),
    ),
  ];
}
