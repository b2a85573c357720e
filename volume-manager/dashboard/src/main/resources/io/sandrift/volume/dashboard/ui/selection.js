// The tick boxes of a list, with which an action applies to several of its rows.
import { redraw } from "../data/queries.js";
import { make } from "./dom.js";
import { column } from "./table.js";

/** The ticks of one list. Only rows that the list shows stay ticked. */
export function selection() {
  /** @type {Set<string>} */
  let ticked = new Set();

  /**
   * @param {string} label
   * @param {string[]} names
   */
  function tickBox(label, names) {
    /** @param {{ target: HTMLInputElement }} event */
    function onchange({ target }) {
      for (const name of names) ticked[target.checked ? "add" : "delete"](name);
      redraw();
    }
    return make("input", { type: "checkbox", "aria-label": label, checked: names.every((name) => ticked.has(name)), onchange });
  }

  /** @param {string[]} shown the names of the rows that are being drawn */
  return (shown) => {
    ticked = new Set(shown.filter((name) => ticked.has(name)));
    const cell = (/** @type {{ name: string }} */ { name }) => tickBox(`Select ${name}`, [name]);
    return { names: [...ticked], column: column(tickBox("Select all", shown), cell, { kind: "select" }) };
  };
}
