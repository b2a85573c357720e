// The manual, to which alerts link. Knows only the Markdown that the manual uses.
import { redraw } from "../data/queries.js";
import { route } from "../data/route.js";
import { at, box, make } from "../ui/dom.js";
import { searchBox } from "../ui/table.js";
import { link, loading, notFound, small, soft } from "../ui/widgets.js";

const INLINE = /(`[^`]+`|!?\[[^\]]*\]\([^)]+\)|\*\*.+?\*\*|\*\w[^*]*\*)/;
const BLOCK = /^```[^]*?^```|^#.*|^ {4}.*(?:\n+ {4}.*)*|^.+(?:\n(?!- |\d+\. ).+)*/gm;
const PAGE = /^(?!.*(?:CONTRIBUTING|decisions\/|deploy\/))(?:(?:[\w.]+\/)*([\w-]+)\.md)?(?:#([\w-]+))?$/;

const anchorOf = (heading) => heading.toLowerCase().replace(/[^\w -]/g, "").replaceAll(" ", "-");

/** The manual is served as one folder, with the changelog and the pages for contributors. Other links stay text. */
function reference(words, target, page) {
  const [, name = page, heading = ""] = target.match(PAGE) ?? [null, null];
  return name ? link(`#/manual/${name}/${heading}`, words) : words;
}

const inline = (text, page) =>
  text.split(INLINE).map((part, index) => {
    if (index % 2 === 0) return part;
    if (part.startsWith("`")) return make("code", {}, part.slice(1, -1));
    if (part.startsWith("**")) return make("b", {}, inline(part.slice(2, -2), page));
    if (part.startsWith("*")) return make("i", {}, part.slice(1, -1));
    const [, words, target] = part.match(/\[([^]*)\]\((.*)\)/);
    return part.startsWith("!") ? make("img", { src: `manual/${target.split("/").at(-1)}`, alt: words }) : reference(inline(words, page), target, page);
  });

function table(text, page) {
  const cells = (line) => line.split(/(?<!\\)\|/).slice(1, -1);
  const row = (line, tag) => make("tr", {}, cells(line).map((cell) => make(tag, {}, inline(cell.replaceAll("\\|", "|"), page))));
  const [head, , ...rows] = text.split("\n");
  return box("table", make("table", {}, row(head, "th"), rows.map((line) => row(line, "td"))));
}

function block(text, page) {
  if (text.startsWith("<!--")) return null;
  if (text.startsWith("```")) return make("pre", {}, text.split("\n").slice(1, -1).join("\n"));
  if (text.startsWith("    ")) return make("pre", {}, text.replace(/^ {4}/gm, ""));
  if (text.startsWith("|")) return table(text, page);
  const [, mark, rest] = text.match(/^(#+|-|\d+\.) ([^]*)/) ?? [];
  if (!mark) return make("p", {}, inline(text, page));
  if (mark === "-") return make("ul", {}, make("li", {}, inline(rest, page)));
  if (mark.endsWith(".")) return make("ol", { start: parseInt(mark, 10) }, make("li", {}, inline(rest, page)));
  return make(`h${mark.length}`, { id: `manual-${anchorOf(rest)}` }, inline(rest, page));
}

const pages = new Map();
let hasScrolled = false;

addEventListener("hashchange", () => {
  hasScrolled = false;
  for (const [page, blocks] of pages) if (blocks === null) pages.delete(page);
});

async function load(page) {
  pages.set(page, undefined);
  const text = await fetch(`manual/${encodeURIComponent(page)}.md`)
    .then((answer) => (answer.ok ? answer.text() : null))
    .catch(() => null);
  pages.set(page, text?.match(BLOCK) ?? null);
  redraw();
}

/** Undefined while the page loads, and null if that has failed. */
function blocksOf(page) {
  if (!pages.has(page)) load(page);
  return pages.get(page);
}

function sectionsOf(page) {
  const sections = [];
  for (const text of blocksOf(page) ?? []) {
    if (text.startsWith("#")) sections.push({ page, heading: text.replace(/^#+ /, ""), text });
    else if (sections.length > 0) sections.at(-1).text += ` ${text}`;
  }
  return sections;
}

/** The sections with all the words, on the pages that the contents name. Those with the words in their heading come first. */
function found(search) {
  const names = [...(blocksOf("README") ?? []).join().matchAll(/\]\((.+?)\)/g)].flatMap(([, target]) => target.match(PAGE)?.[1] ?? []);
  if (["README", ...names].map(blocksOf).includes(undefined)) return loading();
  // Without its last e, "replace" also finds "replacing".
  const words = search.toLowerCase().split(" ").map((word) => word.replace(/e$/, ""));
  const wordsIn = (text) => words.filter((word) => text.toLowerCase().includes(word)).length;
  const hits = [...new Set(names)]
    .flatMap(sectionsOf)
    .filter(({ text }) => wordsIn(text) === words.length)
    .sort((a, b) => wordsIn(b.heading) - wordsIn(a.heading));
  const line = ({ page, heading }) => make("p", {}, link(`#/manual/${page}/${anchorOf(heading)}`, inline(heading, page)), " ", small(page));
  return hits.length > 0 ? hits.map(line) : soft("No section has all of these words.");
}

function contents(page) {
  const headings = blocksOf(page).flatMap((text) => text.match(/^###? (.*)/)?.[1] ?? []);
  const entry = (heading) => link(`#/manual/${page}/${anchorOf(heading)}`, inline(heading, page));
  return make("nav", { class: "contents", "aria-label": "On this page" }, link("#/manual", make("b", {}, "All pages")), headings.map(entry));
}

export function manualPage(page = "README", heading = "") {
  const [blocks, { search }] = [blocksOf(page), route().query];
  if (blocks === undefined) return loading();
  if (blocks === null) return notFound("This page of the manual can't be loaded.", link("#/manual", "See the contents"));
  if (!hasScrolled && !search) queueMicrotask(() => at(`manual-${heading}`)?.scrollIntoView());
  hasScrolled = true;
  const text = search ? found(search) : blocks.map((each) => block(each, page));
  return box("with-contents", box("panel manual", searchBox("Search the manual"), text), !search && contents(page));
}
