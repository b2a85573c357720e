// Service classes with their policies and limits; the master and the intakes.
import { addClass, LINKS, setPolicy, tunedParameters } from "../actions/classes.js";
import { actionButton } from "../actions/dialog.js";
import { describeLimits, limitClass } from "../actions/limits.js";
import { classNames, readPolicies } from "../data/cluster.js";
import { read } from "../data/queries.js";
import { decisionList } from "../parts/decisions.js";
import { box, make } from "../ui/dom.js";
import { many } from "../ui/format.js";
import { badge, facts, link, loading, pageHead, panel, row, serverLink, small, soft } from "../ui/widgets.js";

function card(serviceClass, { policies, kinds }, limited) {
  const policy =
    policies.find((each) => each.serviceClass === serviceClass) ??
    read(`/v1/policies/${serviceClass}`, ["policies", "volumes"]);
  if (!policy) return loading();
  const { intake } = policy;
  return make(
    "section",
    { class: "panel card", "data-key": serviceClass },
    box("panel-head", make("h2", {}, serviceClass), badge(policy.policy, "info")),
    soft(kinds.find((kind) => kind.policy === policy.policy)?.sentence),
    facts({
      Volumes: link(`#/volumes?class=${serviceClass}`, many(policy.volumes, "volume")),
      Link: LINKS[policy.link],
      Intake: intake?.server && [
        serverLink(intake.server),
        small(` epoch ${intake.epoch}${intake.confirmed ? "" : ", not confirmed"}`),
      ],
      Parameters: tunedParameters(policy, kinds).join(", "),
      ...describeLimits(limited.find((each) => each.serviceClass === serviceClass)?.limits),
    }),
    row(actionButton(setPolicy, serviceClass), actionButton(limitClass, policy)),
  );
}

export function classesPage() {
  const all = readPolicies();
  const limited = read("/v1/limits", ["limits"])?.classes ?? [];
  const designations = read("/v1/assignments?designations=true&limit=20", ["policies", "servers"])?.assignments;
  const head = pageHead("Service classes", {
    about: "A class sets how the hosts of its volumes are spread over servers, and limits for each volume.",
    actions: actionButton(addClass, null, "primary"),
  });
  if (!all) return [head, loading()];
  const names = new Set([...classNames(all), ...limited.map((each) => each.serviceClass)]);
  return [
    head,
    box(
      "cards",
      [...names].map((name) => card(name, all, limited)),
    ),
    panel(
      "Master and intakes",
      all.master
        ? [small("Master"), serverLink(all.master.server), small(`epoch ${all.master.epoch}`)]
        : small("No master: each server decides alone"),
      decisionList(designations, "No server has become master or intake yet."),
    ),
  ];
}
