// Single sign-on from the page: the way to the identity provider, and back. The tab keeps the ticket of the sign-in,
// so any server can finish it.
import { get, send, setToken } from "./api.js";
import { redraw } from "./queries.js";

const PENDING = "sandrift.sign-in";
const OUTAGE_MILLIS = 60000;
const REPEAT_MILLIS = 2000;

const state = { isOffered: false, isBusy: false, refusal: "" };
let hasAsked = false;

/** What the sign-in page shows. The first call asks whether the cluster offers single sign-on. */
export function ssoState() {
  if (!hasAsked) {
    hasAsked = true;
    // A server that can't answer this can't sign anybody in either.
    get("/v1/login/flows").then(
      (flows) => update({ isOffered: flows.browser }),
      () => {},
    );
  }
  return state;
}

/** @param {Partial<typeof state>} changes */
function update(changes) {
  Object.assign(state, changes);
  redraw();
}

/** @param {() => Promise<void>} step */
async function attempt(step) {
  update({ isBusy: true, refusal: "" });
  await step().catch((error) => update({ refusal: error.message }));
  update({ isBusy: false });
}

export const beginSignIn = () =>
  attempt(async () => {
    const { url, ticket } = await send("POST", "/v1/login/browser", { redirect: `${location.origin}/` });
    sessionStorage.setItem(PENDING, JSON.stringify({ ticket, page: location.hash }));
    location.assign(url);
  });

/** If the provider has just sent the browser back, exchanges its code for a token. */
export async function finishSignIn() {
  // A server of release 0.8 may have asked for the answer in the fragment.
  const answer = [location.hash, location.search]
    .map((part) => new URLSearchParams(part.startsWith("#/") ? "" : part.slice(1)))
    .find((fields) => fields.has("code") || fields.has("error"));
  if (!answer) return;
  const pending = JSON.parse(sessionStorage.getItem(PENDING) ?? "null");
  sessionStorage.removeItem(PENDING);
  // The code stays neither in the address bar nor in the history.
  history.replaceState(null, "", `/${pending?.page ?? ""}`);
  await attempt(async () => {
    if (!pending) throw new Error("This sign-in wasn't begun in this tab. Begin it again.");
    if (answer.has("error")) {
      const reason = [answer.get("error"), answer.get("error_description")].filter(Boolean).join(": ");
      throw new Error(`The identity provider has refused the sign-in (${reason}).`);
    }
    const proof = { ticket: pending.ticket, state: answer.get("state") ?? "", code: answer.get("code") };
    setToken(await redeem(proof));
  });
}

/**
 * Continues through a short outage of the provider or of the server, since the code stays valid.
 *
 * @param {object} proof
 * @returns {Promise<string>} the token
 */
async function redeem(proof) {
  const deadline = Date.now() + OUTAGE_MILLIS;
  for (;;) {
    try {
      return (await send("POST", "/v1/login/browser/token", proof)).token;
    } catch (error) {
      const { status, type } = /** @type {{ status: number, type?: string }} */ (error);
      const mayPass = [0, 429, 503].includes(status) || type?.endsWith(":provider-unavailable");
      if (!mayPass || Date.now() > deadline) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, REPEAT_MILLIS));
  }
}

/**
 * Ends the tab's sign-in, if its token is from one. If that fails, the token expires by itself.
 *
 * @param {string} name of the caller
 */
export async function endOwnSignIn(name) {
  if (!name.startsWith("sso:")) return;
  const ended = send("POST", "/v1/logout").catch(() => {});
  // A server that hangs must not keep the token in the tab.
  setToken(null);
  await ended;
}
