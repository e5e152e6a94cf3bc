// Changes only what differs, so that selected text stays selected. All text becomes text nodes, never HTML.
import { inPageWords } from "./advice.js";
import { clock } from "./format.js";

export const $ = (selector, at = document) => at.querySelector(selector);

export const fromTemplate = id => document.getElementById(id).content.firstElementChild.cloneNode(true);

export const make = (tag, text, className) => {
  const node = document.createElement(tag);
  if (text !== undefined) node.textContent = text;
  if (className) node.className = className;
  return node;
};

export const setText = (node, text) => {
  if (node.textContent !== text) node.textContent = text;
};

/** Colours a node as "good", "warn", "bad" or "quiet"; anything else removes the colour. */
export const setTone = (node, tone) => {
  for (const each of ["good", "warn", "bad", "quiet"]) node.classList.toggle(each, each === tone);
};

const ISO_TIME = /(\d{4}-\d\d-\d\dT\d\d:\d\d(?::\d\d(?:\.\d+)?)?Z)/;

const timeNode = iso => Object.assign(make("time", clock(Date.parse(iso))), { dateTime: iso, title: iso });

const withTimes = text => text.split(ISO_TIME).map((part, i) => i % 2 && Date.parse(part) ? timeNode(part) : part);

/** Shows words in backticks as code, and other ISO times as people read them. */
export const setMarkup = (node, message) => {
  // Render the message again after midnight, because only today's times are shown without a date.
  const shown = new Date().toDateString() + message;
  if (node.dataset.shown === shown) return;
  node.dataset.shown = shown;
  const parts = message.split("`").flatMap((part, i) => i % 2 ? make("code", part) : withTimes(part));
  node.replaceChildren(...parts.filter(part => part !== ""));
};

/** Shows a message of the instance, whose advice then names the page's buttons. */
export const setMessage = (node, message) => setMarkup(node, inPageWords(message));

/** Makes these the children of a node, and moves only those that are out of place. */
export const setChildren = (parent, children) => {
  const wanted = new Set(children), focused = document.activeElement;
  for (const child of [...parent.children]) if (!wanted.has(child)) child.remove();
  children.forEach((child, i) => {
    if (parent.children[i] !== child) parent.insertBefore(child, parent.children[i] ?? null);
  });
  // A node loses the keyboard's focus when it moves.
  if (focused !== document.activeElement) focused?.focus({ preventScroll: true });
};

/** The label is for screen readers, if the text alone does not say what the button acts on. */
export const button = (text, onClick, label) => {
  const node = make("button", text);
  node.type = "button";
  if (label) node.ariaLabel = label;
  node.addEventListener("click", onClick);
  return node;
};

/** Gives a table a row for each entry, and hides it if there is none. `cellsOf` returns a function for each cell, which fills it. */
export const fill = (table, entries, cellsOf) => {
  const body = $("tbody", table);
  table.hidden = !entries.length;
  while (body.rows.length > entries.length) body.lastElementChild.remove();
  entries.forEach((entry, i) => {
    const row = body.rows[i] ?? body.insertRow(), cells = cellsOf(entry);
    while (row.cells.length > cells.length) row.deleteCell(-1);
    cells.forEach((show, j) => show(row.cells[j] ?? row.insertCell()));
  });
};

export const plain = text => cell => setText(cell, text);

/** A cell with a line for each message, which comes with its class. It leaves out empty ones. */
export const lines = (...all) => cell => setChildren(cell, all.filter(([message]) => message).map(([message, className = ""], i) => {
  const line = Object.assign(cell.children[i] ?? make("p"), { className });
  setMessage(line, message);
  return line;
}));
