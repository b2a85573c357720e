// The list of sessions, and one session.
import { serverIds } from "../data/cluster.js";
import { isNotFound, read } from "../data/queries.js";
import { route } from "../data/route.js";
import { decisionList } from "../parts/decisions.js";
import { sessionButtons, sessionTable } from "../parts/sessions.js";
import { box } from "../ui/dom.js";
import { ago, count, percent, shortName, size, time } from "../ui/format.js";
import { asChoices, filter, searchBox } from "../ui/table.js";
import { facts, link, loading, notFound, pageHead, panel, serverLink, volumeLink } from "../ui/widgets.js";

export const sessionsPage = () => [
  pageHead("Sessions"),
  box(
    "panel",
    box(
      "toolbar",
      searchBox("Search by client, address or volume"),
      filter("server", "Server", { "": "Any server", ...asChoices(serverIds()) }),
    ),
    sessionTable({ server: route().query.server }),
  ),
];

const dataHere = ({ lackingShare, primaryShare }) =>
  `The server ${lackingShare > 0 ? `lacks ${percent(lackingShare)}` : "has all"} of the volume, and is the primary of ${percent(primaryShare)}`;

export function sessionPage(id) {
  const path = `/v1/sessions/${id}`;
  const session = read(path, ["sessions"]);
  if (isNotFound(path)) return notFound("This session has ended.", link("#/sessions", "See all sessions"));
  if (!session) return loading();
  return [
    pageHead(shortName(session.client), { parent: link("#/sessions", "Sessions"), actions: sessionButtons(id) }),
    box(
      "columns top",
      panel(
        "Session",
        null,
        facts({
          Client: session.client,
          Address: session.address,
          Volume: volumeLink(session.volume),
          "Service class": session.serviceClass,
          "Served by": serverLink(session.server),
          "Data here": session.data && dataHere(session.data),
          "Host's zone": session.zones && (session.zones.host || "none"),
          "Server's zone": session.zones && (session.zones.server || "none"),
          "Crossing zones": session.zones && `${percent(session.zones.crossingShare)} of the bytes read`,
          "Moving to": session.movingTo,
          Since: `${time(session.since)}, ${ago(session.since)}`,
          Commands: count(session.commands),
          Read: size(session.bytesRead),
          Written: size(session.bytesWritten),
          Id: id,
        }),
      ),
      panel("Why it is at this server", null, decisionList(session.decisions, "It was served where it arrived.")),
    ),
  ];
}
