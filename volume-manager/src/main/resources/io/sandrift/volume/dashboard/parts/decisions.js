// Decisions on who is served where, each with its reason and its numbers.
import { box, make } from "../ui/dom.js";
import { disclosure, empty, facts, loading, moment, row, serverLink, small, stateBadge } from "../ui/widgets.js";
import { sessionLink } from "./sessions.js";

function decision({ at, kind, session, client, volume, serviceClass, from, to, policy, by, reason, numbers }) {
  const inputs = Object.entries(numbers ?? {}).map(([name, value]) => [name, Number(value).toFixed(3)]);
  return make(
    "li",
    { "data-key": `${at} ${kind} ${session} ${serviceClass}` },
    moment(at),
    box(
      "",
      row(
        stateBadge(kind),
        client ? [sessionLink(session, client), small(volume)] : serviceClass && `of ${serviceClass}`,
        from && from !== to && [serverLink(from), "→"],
        to ? serverLink(to) : "nobody",
      ),
      disclosure(reason, facts({ "Decided by": `${policy} at ${by}`, ...Object.fromEntries(inputs) })),
    ),
  );
}

export function decisionList(decisions, ifNone) {
  if (!decisions) return loading();
  return decisions.length ? make("ol", { class: "feed" }, decisions.map(decision)) : empty(ifNone);
}
