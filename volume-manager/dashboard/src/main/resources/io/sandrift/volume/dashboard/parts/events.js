// What happened: changes, refused logins, servers that came and went, alerts.
import { withQuery } from "../data/api.js";
import { hasRole } from "../data/connection.js";
import { read } from "../data/queries.js";
import { chosen, route, setQuery } from "../data/route.js";
import { commandLine } from "../ui/command.js";
import { box, make } from "../ui/dom.js";
import { filter, searchBox } from "../ui/table.js";
import {
  badge,
  button,
  copyable,
  disclosure,
  empty,
  facts,
  loading,
  moment,
  notice,
  prose,
  row,
  small,
  volumeLink,
} from "../ui/widgets.js";

const PAGE_ENTRIES = 50;
const KINDS = { "": "Everything", change: "Changes", login: "Refused logins", server: "Servers", alert: "Alerts" };

function toneOf({ kind, action, outcome, severity }) {
  if (kind === "change") return { done: "info", refused: "warn", failed: "bad" }[outcome];
  if (/joined|returned|cleared/.test(action)) return "good";
  return action === "server lost" || severity === "critical" ? "bad" : "warn";
}

function entry(event) {
  const { at, kind, action, outcome, description, user, from, server, request, detail, trace, volumes = [] } = event;
  const label = kind !== "change" ? action : outcome === "done" ? "change" : outcome;
  const origin = [user && `by ${user}`, from && `from ${from}`, server && `at ${server}`].filter(Boolean).join(" ");
  const more = {
    Request: request,
    Detail: detail,
    Volume: volumes.length > 0 && row(volumes.map(volumeLink)),
    Trace: trace,
  };
  return make(
    "li",
    { "data-key": `${at} ${server} ${description}` },
    moment(at),
    box(
      "",
      make("p", {}, badge(label, toneOf(event)), " ", prose(description)),
      Object.values(more).some(Boolean) ? disclosure(origin || "Details", facts(more)) : small(origin),
    ),
  );
}

/** The instant as a datetime-local field has it. */
function localTime(instant) {
  const date = new Date(instant);
  return Number.isNaN(date.getTime())
    ? ""
    : new Date(date - date.getTimezoneOffset() * 60000).toISOString().slice(0, 16);
}

function timeFilter(name, label) {
  const onchange = ({ target }) => setQuery({ [name]: target.value && new Date(target.value).toISOString() });
  return make(
    "label",
    { class: "row" },
    small(label),
    make("input", { id: `filter-${name}`, type: "datetime-local", value: localTime(route().query[name]), onchange }),
  );
}

/** Of one volume, or of all if that is left out. */
export function eventLog(ofVolume) {
  if (!hasRole("admin")) return box("panel", empty("Only admins may read the log of changes and logins."));
  const { since, until } = route().query;
  const wanted = {
    kind: chosen("kind", KINDS) || "all",
    since,
    until,
    volume: ofVolume ?? route().query.volume?.toLowerCase(),
  };
  const audit = read(
    withQuery("/v1/audit", { ...wanted, limit: PAGE_ENTRIES }),
    ["volumes", "snapshots", "access", "servers", "policies", "limits", "alerts"],
    { slot: `events of ${ofVolume}`, explainsMissing: true },
  );
  const entries = audit?.entries;
  return [
    ...(audit?.missing ?? []).map(({ reason }) => notice("warn", `This history is incomplete: ${reason}.`)),
    box(
      "panel",
      box(
        "toolbar",
        !ofVolume && searchBox("Name of a volume", "volume"),
        filter("kind", "Kind", KINDS),
        timeFilter("since", "Since"),
        timeFilter("until", "Until"),
      ),
      !entries
        ? loading()
        : entries.length
          ? make("ol", { class: "feed" }, entries.map(entry))
          : empty("Nothing of this kind happened in this time."),
      box(
        "pager",
        until && button("Newest", () => setQuery({ until: "" })),
        entries?.length === PAGE_ENTRIES && button("Older", () => setQuery({ until: entries.at(-1).at })),
      ),
    ),
    copyable(commandLine(["audit", wanted])),
  ];
}
