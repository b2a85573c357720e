// The last minutes: what hosts get, what was moved for their sake, and how the load is spread.
import { readServers } from "../data/cluster.js";
import { loadPoints } from "../data/load.js";
import { chosen } from "../data/route.js";
import { balanceNotices, balancePanels } from "../parts/balance.js";
import { lanesPanel } from "../parts/lanes.js";
import { imbalanceChart, ioChart, partsChart, pressureChart } from "../parts/live-charts.js";
import { movesPanel, readMoves } from "../parts/moves.js";
import { make } from "../ui/dom.js";
import { asChoices, filter } from "../ui/table.js";
import { loading, pageHead } from "../ui/widgets.js";

const RANGES = { 60: "Last minute", 300: "Last 5 minutes", 600: "Last 10 minutes" };

export function loadPage() {
  const servers = readServers()?.filter((server) => server.load);
  const points = loadPoints(Number(chosen("seconds", RANGES, "300")));
  const moves = readMoves(points);
  const head = pageHead("Load", { actions: filter("seconds", "Time range", RANGES, "300") });
  if (!servers?.length) return [head, loading()];
  const ids = asChoices(servers.map((server) => server.id));
  return [
    head,
    lanesPanel(servers),
    ioChart(points, moves.filter((move) => move.number)),
    balanceNotices(),
    movesPanel(moves),
    balancePanels(),
    make("div", { class: "columns", "data-key": "charts" }, pressureChart(points), imbalanceChart(points)),
    partsChart(points, chosen("server", ids, servers[0].id), filter("server", "Server", ids, servers[0].id)),
  ];
}
