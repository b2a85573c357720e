// The settings of single sign-on and people's sign-ins, for the page Users.
import { actionButton } from "../actions/dialog.js";
import { endSignIn, switchSsoOff } from "../actions/sso.js";
import { read } from "../data/queries.js";
import { route } from "../data/route.js";
import { box } from "../ui/dom.js";
import { duration } from "../ui/format.js";
import { buttonColumn, column, table } from "../ui/table.js";
import { badge, empty, facts, link, moment, notice, panel, soft } from "../ui/widgets.js";

/** @typedef {{ id: string, name: string, subject: string, role: string, flow: string, from: string, expires: string }} SignIn */

/** @type {(title: string, cell: (signIn: SignIn) => unknown, more?: object) => object} */
const signInColumn = column;

const COLUMNS = [
  signInColumn("Name", ({ name }) => name, { kind: "name" }),
  signInColumn("Role", ({ role }) => badge(role, role === "admin" ? "info" : "")),
  signInColumn("Subject", ({ subject }) => subject, { kind: "wide" }),
  signInColumn("Using", ({ flow }) => (flow === "device" ? "device flow" : "browser"), { kind: "wide" }),
  signInColumn("From", ({ from }) => from, { kind: "wide" }),
  signInColumn("Expires", ({ expires }) => moment(expires), { kind: "wide" }),
  buttonColumn((/** @type {SignIn} */ signIn) => actionButton(endSignIn, signIn, "quiet")),
];

/** @param {{ role: string, group?: string, email?: string }} rule */
const ruleLine = ({ role, group, email }) => box("", `${role}: ${group ?? `e-mail ${email}`}`);

function signInsPanel() {
  const search = route().query.search?.toLowerCase() ?? "";
  /** @type {SignIn[] | undefined} */
  const all = read("/v1/sso/sign-ins?limit=5000")?.signIns;
  const shown = all?.filter(({ name, subject }) => `${name} ${subject}`.toLowerCase().includes(search));
  const none = empty(search ? "No sign-in matches." : "Nobody is signed in.");
  return panel("Sign-ins", null, table(COLUMNS, shown, { key: (/** @type {SignIn} */ { id }) => id, none }));
}

export function ssoPanels() {
  const sso = read("/v1/sso");
  if (!sso) return null;
  const { settings, provider } = sso;
  if (!settings) {
    const manual = link("#/manual/single-sign-on", "Let people sign in with the company's account.");
    return panel("Single sign-on", null, soft("It is off. ", manual));
  }
  return [
    signInsPanel(),
    panel(
      "Single sign-on",
      actionButton(switchSsoOff, null, "quiet"),
      provider?.error && notice("warn", `Nobody can sign in at ${provider.server}: ${provider.error}`),
      facts({
        Issuer: settings.issuer,
        Provider: provider ? [provider.error ? "failed at " : "answered at ", moment(provider.checked)] : "not checked yet",
        Client: `${settings.clientId} (${settings.confidential ? "with a secret" : "public"})`,
        Claim: settings.claim,
        Roles: settings.roles.map(ruleLine),
        "Sign-ins last": duration(settings.lifetimeSeconds),
        "Device flow": settings.deviceFlow ? "on (its codes can be phished)" : "off",
        ...(settings.deviceClientId && { "Client of the device flow": settings.deviceClientId }),
        ...(settings.secretMethod && { "Secret method": settings.secretMethod }),
        "Redirect addresses": settings.redirects.map((/** @type {string} */ address) => box("", address)),
      }),
    ),
  ];
}
