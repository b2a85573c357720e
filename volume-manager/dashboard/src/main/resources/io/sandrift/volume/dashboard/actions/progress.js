// How far an operation is: a drain, a removal or a repartition.
import { read } from "../data/queries.js";
import { box, make } from "../ui/dom.js";
import { meter, row, soft, stateBadge } from "../ui/widgets.js";

export function operationLine({ kind, action = "create", target, state, progress, detail }) {
  return box(
    "operation",
    row(make("b", {}, `${action === "create" ? kind : action} ${target}`), stateBadge(state)),
    meter(progress, `Progress of ${kind} ${target}`),
    soft(detail),
  );
}

export function operationProgress(id) {
  const operation = read(`/v1/operations/${id}`, ["plans"], { seconds: 1 });
  return operation && operationLine(operation);
}
