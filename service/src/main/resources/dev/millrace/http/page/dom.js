// Changes only what differs, so that selected text stays selected. All text becomes text nodes, never HTML.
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

/** Shows a message of Millrace: words in backticks as code, and other ISO times as people read them. */
export const setMessage = (node, message) => {
  // Render the message again after midnight, because only today's times are shown without a date.
  const shown = new Date().toDateString() + message;
  if (node.dataset.shown === shown) return;
  node.dataset.shown = shown;
  const parts = message.split("`").flatMap((part, i) => i % 2 ? make("code", part) : withTimes(part));
  node.replaceChildren(...parts.filter(part => part !== ""));
};

/** Makes these the children of a node, and moves only those that are out of place. */
export const setChildren = (parent, children) => {
  const wanted = new Set(children);
  for (const child of [...parent.children]) if (!wanted.has(child)) child.remove();
  children.forEach((child, i) => {
    if (parent.children[i] !== child) parent.insertBefore(child, parent.children[i] ?? null);
  });
};

/** The label is for screen readers, if the text alone does not say what the button acts on. */
export const button = (text, onClick, label) => {
  const node = make("button", text);
  node.type = "button";
  if (label) node.ariaLabel = label;
  node.addEventListener("click", onClick);
  return node;
};
