// What happened, and what was decided about sessions.
import { readAssignments } from "../data/cluster.js";
import { hasRole } from "../data/connection.js";
import { chosen, route } from "../data/route.js";
import { decisionList } from "../parts/decisions.js";
import { eventLog } from "../parts/events.js";
import { box } from "../ui/dom.js";
import { filter, pageOf, pager, searchBox } from "../ui/table.js";
import { pageHead, tabs } from "../ui/widgets.js";

const TITLES = { "": "Events", decisions: "Placement decisions" };
const KINDS = {
  "": "All decisions",
  allocation: "Logins",
  move: "Moves",
  "move-failed": "Failed moves",
  intake: "Intakes",
  master: "Masters",
};
const MOST_DECISIONS = 200;

function decisions() {
  const kind = chosen("kind", KINDS);
  const search = route().query.search?.toLowerCase() ?? "";
  const text = ({ client, volume, from, to, reason, policy }) =>
    [client, volume, from, to, reason, policy].join(" ").toLowerCase();
  const found = readAssignments(MOST_DECISIONS)?.filter(
    (entry) => (!kind || entry.kind === kind) && text(entry).includes(search),
  );
  return box(
    "panel",
    box("toolbar", searchBox(`Search the last ${MOST_DECISIONS} decisions`), filter("kind", "Kind", KINDS)),
    decisionList(pageOf(found), "No decision matches."),
    pager(found?.length),
  );
}

export function historyPage(tab = "") {
  if (!hasRole("admin")) return [pageHead("History", { about: "Placement decisions. Admins also see events." }), decisions()];
  return [pageHead("History"), tabs("#/history", TITLES, tab), tab === "decisions" ? decisions() : eventLog()];
}
