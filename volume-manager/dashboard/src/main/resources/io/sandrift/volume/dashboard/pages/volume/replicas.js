// How safe a volume is, and the map of its partitions.
import { actionButton } from "../../actions/dialog.js";
import { setReplicas } from "../../actions/volumes.js";
import { isUnderWay, readPlans } from "../../data/cluster.js";
import { read } from "../../data/queries.js";
import { colourOf } from "../../ui/colours.js";
import { box, make } from "../../ui/dom.js";
import { flying } from "../../ui/flying.js";
import { count, many, rate, size } from "../../ui/format.js";
import { column, numberColumn, table } from "../../ui/table.js";
import { badge, empty, facts, loading, panel, prose, row, serverLink, small } from "../../ui/widgets.js";

const BUSIEST = 6;
const LEGEND = {
  primary: "",
  secondary: "secondary",
  "catching up": "copy-stale",
  away: "copy-away",
  "not served": "copy-away unserved",
  "to be moved": "leaving",
};

/** The moves of the running plan that concern the volume, by partition. */
function plannedMoves(name) {
  const plan = readPlans()?.find(isUnderWay);
  const moves = (plan && read(`/v1/repartition/plans/${plan.id}`, ["plans"])?.plan?.moves) ?? [];
  return new Map(moves.filter((move) => move.volume === name).map((move) => [move.partition, move]));
}

/** One server's copy of a partition. An only copy flies when it moves. */
function cell({ partition, server: primary, copies, served, replicas }, server, move) {
  const role = server === primary ? "primary" : "secondary";
  const isLeaving = move?.from === server;
  return make("i", {
    class: ["cell", role, `copy-${copies[server]}`, !served && "unserved", isLeaving && "leaving"]
      .filter(Boolean)
      .join(" "),
    title: [
      `Partition ${partition}: ${role}`,
      copies[server],
      !served && "not served",
      isLeaving && `to go to ${move.to}`,
    ]
      .filter(Boolean)
      .join(", "),
    "data-key": `partition ${partition}`,
    "data-place": replicas.length === 1 && server,
  });
}

function mapOf({ name, places = [] }) {
  const map = read(`/v1/volumes/${name}/map`, ["maps", "servers"]);
  const moves = plannedMoves(name);
  if (!map) return loading();
  function serverRow({ server, partitions, allocatedBytes, missing }) {
    const here = map.partitions.filter((partition) => partition.replicas.includes(server));
    return make(
      "div",
      { "data-key": server },
      row(
        serverLink(server),
        small(
          `${many(here.length, "copy", "copies")}, primary of ${partitions}, ${missing ? "no answer" : size(allocatedBytes)}`,
        ),
        places.filter((place) => place.server === server && place.disk).map(({ copies, disk }) => badge(`${copies} on disk ${disk}`)),
      ),
      make(
        "div",
        { class: "cells", "aria-hidden": "true", style: { color: colourOf(server) } },
        here.map((each) => cell(each, server, moves.get(each.partition))),
      ),
    );
  }
  return [
    flying("map stack", map.servers.map(serverRow)),
    box(
      "row map-legend",
      Object.entries(LEGEND).map(([words, kind]) => small(make("i", { class: `cell ${kind}` }), words)),
    ),
  ];
}

function safetyPanel({ name, redundancy, replicas, minInSync, allocatedBytes, countedAt }) {
  const sharing = redundancy?.partitions.sharingAZone;
  return panel(
    "Safety",
    actionButton(setReplicas, name),
    facts({
      State: redundancy?.summary,
      Copies: `${replicas}; writes need ${minInSync} in sync`,
      "If a server is lost": redundancy?.nextLoss.summary,
      Zones: sharing > 0 && `copies share a zone in ${many(sharing, "partition")}`,
      "Used by all copies": !countedAt && size(allocatedBytes),
      "What to do": redundancy?.advice && prose(redundancy.advice),
    }),
  );
}

function busiestPanel(name) {
  const busy = read(`/v1/volumes/${name}/load`)?.partitions.filter((each) => each.operationsPerSecond > 0);
  const columns = [
    column("Partition", (each) => each.partition),
    column("Server", (each) => serverLink(each.server)),
    numberColumn("IOPS", (each) => count(each.operationsPerSecond)),
    numberColumn("Throughput", (each) => rate(each.bytesPerSecond), { kind: "wide" }),
  ];
  return panel(
    "Busiest partitions",
    null,
    table(columns, busy?.sort((a, b) => b.operationsPerSecond - a.operationsPerSecond).slice(0, BUSIEST), {
      none: empty("The volume is idle."),
    }),
  );
}

export const replicasTab = (volume) => [
  box("columns", safetyPanel(volume), busiestPanel(volume.name)),
  panel("Partition map", null, mapOf(volume)),
];
