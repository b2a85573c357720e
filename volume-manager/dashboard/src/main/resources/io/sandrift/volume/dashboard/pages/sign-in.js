// Shown in place of any page while the server asks for a token.
import { get, setToken } from "../data/api.js";
import { connect } from "../data/connection.js";
import { redraw } from "../data/queries.js";
import { beginSignIn, ssoState } from "../data/sso.js";
import { at, box, make } from "../ui/dom.js";
import { button, notice, prose, small, soft } from "../ui/widgets.js";

let refusal = "";

async function onsubmit(event) {
  event.preventDefault();
  const typed = at("token").value.trim().replace(/^["'](.*sdt_.*)["']$/s, "$1").replace(/^bearer\s+/i, "");
  setToken(typed.startsWith("sdt_") ? typed.replace(/\s/g, "") : typed);
  try {
    await get("/v1/whoami");
    refusal = "";
    connect();
  } catch (error) {
    setToken(null);
    refusal = error.message;
    redraw();
  }
}

/** The dashboard shows the whole cluster, which a user with a prefix may not see. */
export const prefixPage = ({ name, prefix }) =>
  box(
    "panel sign-in stack",
    make("h1", {}, "This token is for commands and programs"),
    soft(`User ${name} may use only volumes that begin with ${prefix}. Sign out, and use a token without a prefix.`),
  );

function singleSignOn() {
  const { isOffered, isBusy, refusal: reason } = ssoState();
  const label = isBusy ? "Signing in…" : "Sign in with your company account";
  return make(
    "div",
    { class: "stack", hidden: !isOffered && !reason },
    isOffered && button(label, beginSignIn, { id: "sso", class: "primary", disabled: isBusy }),
    reason && make("div", { id: "sso-refusal", role: "alert" }, notice("bad", reason)),
    isOffered && soft("Or use a token:"),
  );
}

export const signInPage = () =>
  make(
    "form",
    { class: "panel sign-in stack", onsubmit },
    make("h1", {}, "Sign in"),
    singleSignOn(),
    box(
      "field",
      make("label", { for: "token" }, "Token"),
      make("input", {
        id: "token",
        type: "password",
        autocomplete: "current-password",
        required: true,
        autofocus: true,
      }),
      small("It stays in this tab, and is forgotten when the tab is closed."),
    ),
    refusal && make("div", { role: "alert" }, notice("bad", refusal)),
    make("button", { class: "primary" }, "Sign in"),
    soft(prose("An admin makes a token with 'sandrift user create NAME --role viewer'.")),
  );
