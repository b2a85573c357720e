// Tables, and the search, filters and pages that go with them. Their state is in the address.
import { chosen, route, setQuery } from "../data/route.js";
import { box, make } from "./dom.js";
import { count } from "./format.js";
import { button, loading, row } from "./widgets.js";

const PAGE_ROWS = 50;
const TYPING_MILLIS = 200;

/**
 * @param more `sort`: the key that a click on the title sorts by; `kind`: classes of its cells, where "number" aligns
 *   right and "wide" is left out on narrow screens
 */
export const column = (title, cell, more = {}) => ({ title, cell, ...more });

export const numberColumn = (title, cell, more = {}) => ({ title, cell, ...more, kind: `number ${more.kind ?? ""}` });

export const buttonColumn = (cell) =>
  column(make("span", { class: "unseen" }, "Actions"), (item) => row(cell(item)), { kind: "buttons" });

function heading({ title, sort, kind }, sorted) {
  if (!sort) return make("th", { scope: "col", class: kind }, title);
  const key = sort.replace("-", "");
  const order = sorted === key ? "ascending" : sorted === `-${key}` && "descending";
  const next = { ascending: `-${key}`, descending: key }[order] ?? sort;
  return make(
    "th",
    { scope: "col", class: kind, "aria-sort": order },
    button(title, () => setQuery({ sort: next }), { "data-sort": key }),
  );
}

/** `key` names an item, so that its row keeps the focus; `none` is shown without items. */
export function table(columns, items, { key, sorted, none } = {}) {
  if (!items) return loading();
  if (!items.length && none) return none;
  const shown = columns.filter(Boolean);
  const line = (item) =>
    make(
      "tr",
      { "data-key": key?.(item) },
      shown.map(({ cell, kind }) => make("td", { class: kind }, cell(item))),
    );
  return box(
    "table",
    make(
      "table",
      {},
      make(
        "thead",
        {},
        make(
          "tr",
          {},
          shown.map((each) => heading(each, sorted)),
        ),
      ),
      make("tbody", {}, items.map(line)),
    ),
  );
}

let typing = 0;

export function searchBox(label, name = "search") {
  function oninput({ target }) {
    clearTimeout(typing);
    typing = setTimeout(() => target.isConnected && setQuery({ [name]: target.value.trim() }), TYPING_MILLIS);
  }
  function onchange({ target }) {
    clearTimeout(typing);
    if (target.value.trim() !== (route().query[name] ?? "")) setQuery({ [name]: target.value.trim() });
  }
  return make("input", {
    id: "search",
    type: "search",
    "aria-label": label,
    placeholder: label,
    autocomplete: "off",
    value: route().query[name] ?? "",
    oninput,
    onchange,
  });
}

export const options = (choices, current) =>
  Object.entries(choices).map(([value, words]) => make("option", { value, selected: value === current }, words));

/** Choices whose words are their values. */
export const asChoices = (values) => Object.fromEntries(values.map((value) => [value, value]));

/** Sets a parameter of the address; `choices` are words by value. */
export function filter(name, label, choices, usual = "") {
  const onchange = ({ target }) => setQuery({ [name]: target.value });
  return make(
    "select",
    { id: `filter-${name}`, "aria-label": label, onchange },
    options(choices, chosen(name, choices, usual)),
  );
}

const pageNumber = () => Math.max(1, parseInt(route().query.page) || 1);

/** The API's parameters for the page in the address. */
export const pageWindow = () => ({ limit: PAGE_ROWS, offset: (pageNumber() - 1) * PAGE_ROWS });

export const pageOf = (items) => items?.slice(pageWindow().offset, pageNumber() * PAGE_ROWS);

/** Also leaves a page that no longer exists. */
export function pager(total) {
  if (!total) return null;
  const [page, last] = [pageNumber(), Math.ceil(total / PAGE_ROWS)];
  if (page > last) setQuery({ page: last });
  const step = (label, to) =>
    button(label, () => setQuery({ page: to }), { "aria-disabled": String(to === page), "data-page": label });
  return box(
    "pager",
    make(
      "span",
      { role: "status" },
      `${count(pageWindow().offset + 1)}–${count(Math.min(total, page * PAGE_ROWS))} of ${count(total)}`,
    ),
    last > 1 &&
      row(
        step("First", 1),
        step("Previous", Math.max(1, page - 1)),
        step("Next", Math.min(last, page + 1)),
        step("Last", last),
      ),
  );
}
