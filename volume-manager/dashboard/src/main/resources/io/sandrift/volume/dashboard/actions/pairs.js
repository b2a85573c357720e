// Pair with another cluster, limit it, and unpair.
import { send } from "../data/api.js";
import { parseRate, parseSize } from "../data/parse.js";
import { exactSize, setRate, size } from "../ui/format.js";
import { copyable } from "../ui/widgets.js";
import { checkField, choiceField, textField } from "./fields.js";

/** @import { Pair } from "../data/mirrors.js" */

/** The blanks and quotes that pasting adds to a token. */
const WRAPPING = /[\s\p{Cf}\p{Pi}\p{Pf}"'`]/gu;

/** @param {string} name */
const pairPath = (name) => `/v1/pairs/${encodeURIComponent(name)}`;

const addressField = () =>
  textField("address", "Address of this site", {
    isOptional: true,
    placeholder: "https://HOST:8480",
    hint: "Only if the other site can't reach the servers' own addresses, as behind NAT.",
  });

/** @param {string} address */
const addresses = (address) => (address ? [address] : undefined);

/** @param {number} bytes */
export const quotaText = (bytes) => (bytes ? size(bytes) : "none");

/** @param {number} bytes */
export const rateText = (bytes) => (bytes ? setRate(bytes) : "none");

export const createPairToken = {
  id: "pair-token",
  label: "Make a token",
  role: "admin",
  /** @param {string[]} sites those that have a pair or mirrors here */
  open: (sites) => ({
    title: "Make a token for another cluster",
    fields: [
      sites.length > 0 && choiceField("replace", "Purpose", { "": "A new pair", ...Object.fromEntries(sites.map((name) => [name, `Renew the pair with ${name}`])) }),
      addressField(),
    ],
    /** @param {{ replace?: string, address: string }} fields */
    plan: ({ replace, address }) => ({
      notes: ["It works once, within an hour. Whoever has it can pair with this cluster."],
      command: ["mirror", "token", { replace, address }],
      async run() {
        const { token } = await send("POST", "/v1/pair-tokens", { replaces: replace || undefined, addresses: addresses(address) });
        return { text: "On the other cluster's page Mirrors, choose “Pair”, and paste this token.", live: () => copyable(token) };
      },
    }),
  }),
};

export const pair = {
  id: "pair",
  label: "Pair",
  role: "admin",
  /** @param {string[]} sites those that have a pair or mirrors here */
  open: (sites) => ({
    title: "Pair with another cluster",
    fields: [
      textField("token", "The other site's token", { type: "lines" }),
      textField("name", "Name of the other site", { placeholder: "east" }),
      textField("as", "Name of this site", { placeholder: "west" }),
      sites.length > 0 && checkField("replace", "Renew the pair of that name"),
      addressField(),
    ],
    /** @param {{ token: string, name: string, as: string, replace?: boolean, address: string }} fields */
    plan: ({ token, name, as, replace, address }) => ({
      warnings: [replace && `The site that made the token gets all mirrors with ${name}.`],
      notes: ["Either site can then mirror volumes to the other."],
      command: ["mirror", "pair", name, "-", { as, replace, address }],
      async run() {
        await send("POST", "/v1/pairs", { name, as, replace, token: token.replace(WRAPPING, ""), addresses: addresses(address) });
        return { text: `Paired with ${name}. Create a mirror at the site that has the volumes.` };
      },
    }),
  }),
};

export const limitPair = {
  id: "limit-pair",
  label: "Limits",
  role: "admin",
  /** @param {Pair} present */
  open: (present) => ({
    title: `Limits for ${present.name} at ${present.localName}`,
    fields: [
      textField("quota", "Quota", {
        isOptional: true,
        placeholder: "none",
        value: present.quotaBytes ? exactSize(present.quotaBytes) : "",
        hint: `For its standby volumes here, which total ${size(present.standbyBytes)}.`,
      }),
      textField("rate", "Rate limit", {
        isOptional: true,
        placeholder: "none",
        value: present.bytesPerSecond ? `${exactSize(present.bytesPerSecond)}/s` : "",
        hint: "For what this site fetches from it, such as 80Mbit/s.",
      }),
    ],
    /** @param {{ quota: string, rate: string }} fields */
    async plan({ quota, rate }) {
      const quotaBytes = /^(none|0|)$/i.test(quota) ? 0 : await parseSize(quota);
      const bytesPerSecond = /^(none|0|)$/i.test(rate) ? 0 : await parseRate(rate);
      return {
        numbers: [
          ["Quota", quotaText(present.quotaBytes), quotaText(quotaBytes)],
          ["Rate limit", rateText(present.bytesPerSecond), rateText(bytesPerSecond)],
        ],
        command: ["mirror", "limit", present.name, { quota: quota || "none", rate: rate || "none" }],
        async run() {
          await send("PUT", `${pairPath(present.name)}/limits`, { quotaBytes, bytesPerSecond });
          return { text: `The limits for ${present.name} are set.` };
        },
      };
    },
  }),
};

export const unpair = {
  id: "unpair",
  label: "Unpair",
  role: "admin",
  isDangerous: true,
  /** @param {Pair} present */
  open: ({ name, localName }) => ({
    title: `Unpair ${localName} from ${name}`,
    fields: [checkField("force", "Force: shut it out although it has mirrors here")],
    /** @param {{ force: boolean }} fields */
    plan: ({ force }) => ({
      warnings: [force && "Its mirrors stop, until you pair again or delete them."],
      notes: ["Its requests are refused from now on. No volume is erased.", !force && "Delete its mirrors first."],
      command: ["mirror", "unpair", name, { force }],
      async run() {
        await send("DELETE", `${pairPath(name)}${force ? "?force=true" : ""}`);
        return { text: `Unpaired from ${name}. Unpair there too.` };
      },
    }),
  }),
};
