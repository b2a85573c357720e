// The members of the ZooKeeper that Sandrift runs. An embedded or external ZooKeeper has no panel.
import { read } from "../data/queries.js";
import { time } from "../ui/format.js";
import { column, table } from "../ui/table.js";
import { badge, disclosure, notice, panel, prose, serverLink, soft } from "../ui/widgets.js";

const JOINING =
  "As root, run 'sandrift cluster token' on one of these machines. Install Sandrift on the new one, and run 'sandrift cluster join --disks all --encrypt' there. It asks for the token, lists the blank disks, and asks before it formats them.";

function state({ leaving, running, catchUp }) {
  if (leaving) return badge("leaving", "info");
  if (catchUp) return badge(`${catchUp.stalled ? "stalled at" : "catching up,"} ${catchUp.percent}%`, catchUp.stalled ? "bad" : "warn");
  return running ? badge("up", "good") : badge("down", "bad");
}

const COLUMNS = [
  column("Machine", ({ name, hasServer, witness }) => (hasServer ? serverLink(name) : witness ? `${name} (witness)` : name)),
  column("Address", ({ address }) => address, { kind: "text wide" }),
  column("Zone", ({ zone }) => zone || "–", { kind: "text wide" }),
  column("Role", ({ role }) => role, { kind: "text" }),
  column("Certificate until", ({ certificateEnd }) => (certificateEnd ? time(certificateEnd) : "–"), { kind: "text wide" }),
  column("State", state),
];

export function membersPanel() {
  const ensemble = read("/v1/ensemble", ["servers", "alerts"]);
  return (
    ensemble?.managed &&
    panel(
      "ZooKeeper",
      null,
      table(COLUMNS, ensemble.machines, { key: ({ name }) => name }),
      ensemble.problem ? notice("warn", ensemble.problem) : soft(ensemble.summary),
      disclosure("Add a machine", prose(JOINING)),
    )
  );
}
