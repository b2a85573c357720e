// Whether each zone may fail. A cluster without named zones has no panel.
import { read } from "../data/queries.js";
import { size } from "../ui/format.js";
import { column, table } from "../ui/table.js";
import { badge, notice, panel, soft } from "../ui/widgets.js";

const columns = (preferred) => [
  column("Zone", ({ name }) => (name === preferred ? [name, " ", badge("preferred", "info")] : name)),
  column("Servers", ({ servers }) => servers.join(", ") || "–", { kind: "text" }),
  column("Votes", ({ votes }) => votes ?? "–", { kind: "text wide" }),
  column("Free", ({ servers, freeBytes }) => (servers.length ? size(freeBytes) : "–"), { kind: "text wide" }),
  column("Hosts", ({ hosts }) => hosts.join(", ") || "–", { kind: "text wide" }),
  column("May fail", ({ mayFail }) => (mayFail ? badge("yes", "good") : badge("no", "warn"))),
];

export function zonesPanel() {
  const view = read("/v1/zones", ["servers", "maps", "alerts"]);
  return (
    view?.zones.length > 0 &&
    panel(
      "Zones",
      null,
      table(columns(view.preferred), view.zones, { key: ({ name }) => name }),
      view.zones.flatMap(({ name, risks }) => risks.map((risk) => notice("warn", `Losing zone ${name} would cause an outage: ${risk}.`))),
      view.notes.map((note) => soft(note)),
    )
  );
}
