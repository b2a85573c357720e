// The one way in which anything is changed: a form, the numbers before, the equivalent command, then the outcome.
//
//   action   { id, label, role, isDangerous, open(subject) -> form }
//   form     { title, submit, fields, plan(values) -> plan }
//   plan     { numbers: [[name, now, after]], notes, warnings, detail, command or commands, obstacle, run() -> outcome }
//   outcome  { text, tone, numbers: [[name, before, now]], notes, warnings, live() -> nodes, next: link, leaveTo }
//
// The functions but `live` may be async, and throw what the user is to read. `plan` changes nothing and is called
// as the user types. With an `obstacle` the plan is shown but can't be run. False entries of lists are left out.
import { hasRole } from "../data/connection.js";
import { redraw, refreshAll } from "../data/queries.js";
import { commandLine } from "../ui/command.js";
import { at, box, fill, make } from "../ui/dom.js";
import { column, numberColumn, table } from "../ui/table.js";
import { button, copyable, loading, notice, prose, small, soft } from "../ui/widgets.js";
import { drawField, readFields } from "./fields.js";

const TYPING_MILLIS = 150;

const dialog = at("dialog");

/** What the dialog shows. Answers that arrive for anything else are dropped. */
let current = null;

/** The action's button, or nothing if the user's role may not do it. */
export function actionButton(action, subject, kind = "") {
  if (!hasRole(action.role)) return null;
  const classes = `${kind} ${action.isDangerous ? "dangerous" : ""}`;
  return button(action.label, () => begin(action, subject), {
    class: classes,
    "data-action": action.id,
    "data-key": `action ${action.id}`, // or an update could turn the focused button into its neighbour
    "aria-haspopup": "dialog",
  });
}

const heading = (title) => make("h2", { id: "dialog-title" }, title);
const closeButton = (label, kind) => button(label, () => dialog.close(), { id: "dialog-close", class: kind });
const listed = (items) => (items ?? []).filter(Boolean);

function show(title, body, ...buttons) {
  dialog.replaceChildren(heading(title), box("dialog-body", body), box("dialog-foot", buttons));
  if (!dialog.open) dialog.showModal();
  (dialog.querySelector("input:not([type=checkbox]), select") ?? at("dialog-close")).focus();
}

async function begin(action, subject) {
  // One at a time, so that no outcome is lost.
  if (current?.isRunning) return dialog.showModal();
  const state = (current = { action });
  show(action.label, loading("Loading…"), closeButton("Cancel"));
  try {
    state.form = { fields: [], submit: action.label, ...(await action.open(subject)) };
    state.form.fields = listed(state.form.fields).filter((field) => hasRole(field.role));
    if (current === state && dialog.open) showForm(state);
  } catch (error) {
    if (current === state && dialog.open) show(action.label, notice("bad", error.message), closeButton("Close"));
  }
}

function showForm(state) {
  const { action, form } = state;
  function oninput() {
    clearTimeout(state.typing);
    state.planning = null;
    state.typing = setTimeout(() => preview(state), TYPING_MILLIS);
    at("plan").setAttribute("aria-busy", "true");
    fill(at("dialog-error"));
  }
  function onsubmit(event) {
    event.preventDefault();
    if (!state.isRunning) run(state);
  }
  show(
    form.title,
    [
      make("form", { id: "form", class: "fields", oninput, onsubmit }, listed(form.fields).map(drawField)),
      make("div", { id: "plan", "aria-live": "polite" }, loading("Loading…")),
      make("div", { id: "dialog-error", role: "alert" }),
    ],
    closeButton("Cancel"),
    make(
      "button",
      { id: "dialog-ok", form: "form", class: action.isDangerous ? "primary dangerous" : "primary" },
      form.submit,
    ),
  );
  preview(state);
  // The preview hides the fields that don't apply yet.
  if (document.activeElement.closest("[hidden]") || !dialog.contains(document.activeElement)) at("dialog-close").focus();
}

async function planOf(form) {
  try {
    return await form.plan(readFields(listed(form.fields)));
  } catch (error) {
    return { obstacle: error.message };
  }
}

async function preview(state) {
  clearTimeout(state.typing);
  if (current !== state) return;
  const planning = (state.planning = planOf(state.form));
  const plan = await planning;
  if (current !== state || state.planning !== planning) return;
  fill(
    at("plan"),
    effects(plan, "Now", "After"),
    plan.detail,
    commandBox(plan),
    plan.obstacle && notice("info", plan.obstacle),
  );
  at("plan").setAttribute("aria-busy", "false");
}

function effects({ numbers, notes, warnings }, ...titles) {
  const columns = [
    column("What", ([name]) => name),
    numberColumn(titles[0], ([, before]) => before),
    numberColumn(titles[1], ([, before, after]) => (before === after ? after : make("mark", {}, after))),
  ];
  return [
    listed(numbers).length > 0 && table(columns, listed(numbers)),
    listed(warnings).map((words) => notice("warn", words)),
    listed(notes).map((words) => soft(prose(words))),
  ];
}

const commandBox = ({ command, commands = command && [command] }) =>
  commands && make("div", { id: "command" }, small("The same on the command line"), copyable(commands.map(commandLine).join("\n")));

function setRunning(state, isRunning) {
  state.isRunning = at("form").inert = isRunning;
  at("dialog-ok").setAttribute("aria-disabled", isRunning);
  at("dialog-ok").focus();
  fill(at("dialog-ok"), isRunning ? "Working…" : state.form.submit);
  fill(at("dialog-close"), isRunning ? "Close" : "Cancel");
}

async function run(state) {
  setRunning(state, true);
  try {
    if (!state.planning) preview(state);
    const plan = await state.planning;
    if (plan.obstacle) throw new Error(plan.obstacle);
    showOutcome(state, plan, await plan.run());
  } catch (error) {
    setRunning(state, false);
    // A failure is shown even if the user has stopped waiting.
    if (!dialog.open) dialog.showModal();
    fill(at("dialog-error"), notice("bad", error.message));
    at("dialog-error").scrollIntoView({ block: "nearest" });
  } finally {
    refreshAll();
  }
}

function showOutcome(state, plan, outcome) {
  Object.assign(state, { isRunning: false, live: outcome.live });
  show(
    state.form.title,
    [
      make(
        "div",
        { id: "outcome", role: "alert" },
        notice(outcome.tone ?? "good", outcome.text),
        effects(outcome, "Before", "Now"),
      ),
      make("div", { id: "progress" }),
      commandBox(plan),
    ],
    outcome.next,
    closeButton("Close", "primary"),
  );
  if (outcome.leaveTo) location.replace(outcome.leaveTo);
  redraw();
}

/** Draws the progress of work that goes on after the answer. */
export function drawOutcome() {
  if (current?.live) fill(at("progress"), current.live());
}

dialog.addEventListener("click", (event) => event.target.closest("a") && dialog.close());

dialog.addEventListener("close", () => {
  if (dialog.open || current?.isRunning) return;
  current = null;
  dialog.replaceChildren();
  redraw();
});
