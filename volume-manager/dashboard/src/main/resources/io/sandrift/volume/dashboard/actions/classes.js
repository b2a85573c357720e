// Service classes: how their clients are distributed.
import { get, send } from "../data/api.js";
import { classNames } from "../data/cluster.js";
import { many } from "../ui/format.js";
import { asChoices } from "../ui/table.js";
import { checkField, choiceField, textField } from "./fields.js";

export const LINKS = { auto: "Redirect, else relay", redirect: "Redirect the login", relay: "Relay the connection" };

const fieldName = (kind, parameter) => `${kind.policy}-${parameter.name}`;

function parameterFields(kind, now) {
  return kind.parameters.map((parameter) => {
    const value = kind.policy === now.policy && now.parameters[parameter.name];
    return textField(fieldName(kind, parameter), parameter.name, {
      value: value !== parameter.default && value,
      placeholder: parameter.default,
      hint: `${parameter.sentence} (${parameter.range})`,
      isOptional: true,
      when: ({ policy, tunes }) => tunes && policy === kind.policy,
    });
  });
}

/** The parameters that differ from their defaults, as NAME=VALUE. */
export function tunedParameters({ policy, parameters }, kinds) {
  const known = kinds.find((kind) => kind.policy === policy)?.parameters ?? [];
  return known
    .filter((each) => (parameters[each.name] ?? each.default) !== each.default)
    .map(({ name }) => `${name}=${parameters[name]}`);
}

/** For a new class if `existing` is left out. */
async function policyForm(existing) {
  const [{ kinds, policies, volumeCounts }, now] = await Promise.all([
    get("/v1/policies"),
    get(`/v1/policies/${existing ?? "default"}`),
  ]);
  const aspects = {
    Policy: (of) => of.policy,
    Link: (of) => of.link,
    Parameters: (of) => tunedParameters(of, kinds).join(", ") || "defaults",
  };
  const compared = (after) =>
    Object.entries(aspects).map(([name, value]) => [name, existing ? value(now) : "–", value(after)]);
  return {
    title: existing ? `Policy of class ${existing}` : "Add a service class",
    fields: [
      !existing && textField("name", "Name", { hint: "For example gold" }),
      choiceField("policy", "Policy", asChoices(kinds.map((kind) => kind.policy)), { value: now.policy }),
      choiceField("link", "How hosts reach their server", LINKS, { value: now.link }),
      checkField("tunes", "Set parameters", { value: tunedParameters(now, kinds).length > 0 }),
      ...kinds.flatMap((kind) => parameterFields(kind, now)),
    ],
    plan({ name = existing, policy, link, ...values }) {
      if (!existing && classNames({ policies, volumeCounts }).includes(name))
        throw new Error(`Class ${name} exists already.`);
      const kind = kinds.find((each) => each.policy === policy);
      const given = kind.parameters
        .map((parameter) => [parameter.name, values[fieldName(kind, parameter)]])
        .filter(([, value]) => value);
      const wanted = { policy, link, parameters: Object.fromEntries(given) };
      return {
        numbers: compared(wanted),
        notes: [
          kind.sentence,
          existing ? `The class has ${many(now.volumes, "volume")}.` : "Each volume's page can change its class.",
        ],
        command: ["policy", "set", name, policy, { link }, ...given.flatMap((pair) => ["-p", pair.join("=")])],
        run: async () => ({
          text: `The policy of class ${name} is set.`,
          numbers: compared(await send("PUT", `/v1/policies/${encodeURIComponent(name)}`, wanted)),
        }),
      };
    },
  };
}

export const setPolicy = { id: "policy", label: "Set policy", role: "operator", open: policyForm };
export const addClass = { id: "add-class", label: "Add class", role: "operator", open: () => policyForm() };
