// Limits of a volume or a service class.
import { get, send } from "../data/api.js";
import { parseCount, parseRate } from "../data/parse.js";
import { count, exactSize, many, rate, setRate } from "../ui/format.js";
import { textField } from "./fields.js";

const LIMITS = [
  {
    name: "maxIops",
    flag: "max-iops",
    label: "Maximum IOPS",
    example: "5000",
    unset: 0,
    parse: parseCount,
    write: String,
    show: count,
  },
  {
    name: "maxBytesPerSecond",
    flag: "max-bandwidth",
    label: "Maximum bandwidth",
    example: "200 MiB/s",
    unset: 0,
    parse: parseRate,
    write: (bytes) => `${exactSize(bytes)}/s`,
    show: setRate,
  },
  {
    name: "burst",
    flag: "burst",
    label: "Burst",
    example: "2x:60s",
    unset: "none",
    parse: String,
    write: String,
    show: String,
  },
  {
    name: "minIops",
    flag: "min-iops",
    label: "Minimum IOPS",
    example: "500. Busy neighbours are limited while it gets less",
    unset: 0,
    parse: parseCount,
    write: String,
    show: count,
  },
];

const isSet = (limit, limits) => (limits?.[limit.name] ?? limit.unset) !== limit.unset;
const shown = (limit, limits) => (isSet(limit, limits) ? limit.show(limits[limit.name]) : "none");
const written = (limit, limits) => isSet(limit, limits) && limit.write(limits[limit.name]);
const byLimit = (key, value) => Object.fromEntries(LIMITS.map((limit) => [limit[key], value(limit)]));

/** All four in words, by label. */
export const describeLimits = (limits) => byLimit("label", (limit) => shown(limit, limits));

async function limitsForm(title, path, target, note) {
  const { limits, own = limits, ofClass, use } = await get(path);
  const compared = (after) => LIMITS.map((limit) => [limit.label, shown(limit, limits), shown(limit, after)]);
  const field = (limit) =>
    textField(limit.name, limit.label, {
      value: written(limit, own),
      placeholder: shown(limit, ofClass),
      hint: `For example ${limit.example}`,
      isOptional: true,
    });
  return {
    title,
    submit: "Set limits",
    fields: LIMITS.map(field),
    async plan(values) {
      const wanted = {};
      for (const { name, unset, parse } of LIMITS)
        wanted[name] = /^(none)?$/i.test(values[name]) ? unset : await parse(values[name]);
      const inForce = byLimit("name", (limit) => (isSet(limit, wanted) ? wanted : ofClass)?.[limit.name]);
      const slows =
        use?.iops > (inForce.maxIops || Infinity) || use?.bytesPerSecond > (inForce.maxBytesPerSecond || Infinity);
      return {
        numbers: compared(inForce),
        notes: [use && `It does ${count(use.iops)} IOPS and ${rate(use.bytesPerSecond)} now.`, note],
        warnings: [slows && "That is less than it does now: its hosts will wait."],
        command: [
          "volume",
          "limit",
          target,
          byLimit("flag", (limit) => written(limit, wanted) || (isSet(limit, own) && "none")),
        ],
        run: async () => ({
          text: "The limits are in force.",
          numbers: compared((await send("PUT", path, wanted)).limits),
        }),
      };
    },
  };
}

export const limitVolume = {
  id: "limit-volume",
  label: "Set limits",
  role: "operator",
  open: (name) =>
    limitsForm(
      `Limits of ${name}`,
      `/v1/volumes/${name}/limits`,
      name,
      "An empty field takes the value of the service class.",
    ),
};

export const limitClass = {
  id: "limit-class",
  label: "Set limits",
  role: "operator",
  open: ({ serviceClass, volumes }) =>
    limitsForm(
      `Limits of class ${serviceClass}`,
      `/v1/limits/${serviceClass}`,
      { class: serviceClass },
      `They hold for each volume that has none of its own. The class has ${many(volumes, "volume")}.`,
    ),
};
