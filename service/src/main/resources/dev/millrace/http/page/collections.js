// The table of a pipeline's collections. The instance searches, sorts and pages, because there may be thousands.
import { Actions } from "./actions.js";
import { get, pipelinePath, Poll, Rates } from "./api.js";
import { $, button, make, setMessage, setText, setTone } from "./dom.js";
import { ago, count, duration, orDash, orUnknown, rate } from "./format.js";
import { snapshotWarning } from "./snapshot.js";

const PAGE = 10;

const STATUS = { none: "no snapshot", pending: "not complete", unreadable: "blocked", not_copyable: "left out", left: "no longer followed" };

/** Such a row has no figures, so its reason takes their place. */
const isLeftOut = c => c.status === "not_copyable" && !c.changes && !c.dead_letters;

/** The API also calls a table suspended that accepts writes, and only needs a new snapshot. */
const rejectsWrites = c => c.suspended && !c.reason?.startsWith("a new snapshot is due: ");

const snapshotText = (c, speed, isKnown) => {
  const reason = c.reason ? ": " + c.reason : "";
  if (c.status === "none" && !isKnown) return "unknown";
  if (c.followed_by.length) return "followed by pipeline " + c.followed_by.join(" and ");
  if (rejectsWrites(c)) return "the table rejects writes" + reason;
  // A collection that was created later needs no snapshot, so a count of 0 says nothing about its table.
  if (c.status === "done") return "complete" + (c.copied ? ", " + count(c.copied) + " copied" : "") + reason;
  if (c.status !== "pending") return STATUS[c.status] + reason;
  const done = count(c.copied) + (c.estimated ? " of about " + count(c.estimated) : " documents");
  const left = speed >= 1 && c.estimated > c.copied ? duration((c.estimated - c.copied) / speed) + " left" : "";
  return [done, c.paused ? "paused" : speed ? count(speed) + " /s" : STATUS.pending, left].filter(Boolean).join(", ") + reason;
};

const showSnapshot = (cell, c, table) => {
  if (!cell.firstChild) cell.append(make("span"), make("progress"));
  const [text, bar] = cell.children, isPending = c.status === "pending";
  cell.title = c.status === "done" ? "Documents that changed during the snapshot arrived as changes, and do not count as copied" : "";
  cell.colSpan = isLeftOut(c) ? COLUMNS.length - 1 : 1;
  bar.hidden = !isPending || rejectsWrites(c);
  bar.value = c.estimated ? Math.min(1, c.copied / c.estimated) : 0;
  bar.ariaLabel = "Snapshot of " + c.name;
  setMessage(text, snapshotText(c, isPending && !c.paused ? table.copied.of(c.name, c.copied) : null, table.knowsSnapshots));
  setTone(text, rejectsWrites(c) || c.status === "unreadable" ? "bad" : c.paused ? "warn" : isPending ? "" : "quiet");
};

/** The API would read such a name as a pattern, or as that of another collection. */
const AMBIGUOUS_NAME = /\*|\s$/;

const showButton = (cell, c, table) => {
  // Rows are used again for other collections, so the button looks up its collection when it is pressed.
  cell.collection = c;
  const node = cell.firstChild ?? cell.appendChild(table.actions.button("New snapshot", "", () => table.snapshotRequest(cell.collection)));
  node.ariaLabel = "New snapshot of " + c.name;
  node.hidden = !["done", "pending", "unreadable"].includes(c.status) || AMBIGUOUS_NAME.test(c.name);
};

const showNumber = (cell, value, format, { tone, or = orDash } = {}) => {
  setText(cell, or(value, format));
  setTone(cell, value ? tone : "quiet");
};

const showAge = (cell, c) => {
  showNumber(cell, c.age_seconds, seconds => (c.complete_up_to ? "" : "incomplete for ") + duration(seconds), { or: orUnknown });
  cell.title = c.complete_up_to ? "Complete up to " + c.complete_up_to : "";
};

/** `order` is the API's word for sorting by the column; `show` fills a cell from a collection of the API. */
const COLUMNS = [
  { title: "Collection", order: "name", show: (cell, c) => setText(cell, c.name) },
  { title: "Changes", kind: "number", order: "changes", show: (cell, c) => showNumber(cell, c.changes, count) },
  { title: "Per second", kind: "number", show: (cell, c, table) => showNumber(cell, table.changed.of(c.name, c.changes), rate) },
  { title: "Last change", kind: "number", show: (cell, c) => showNumber(cell, c.last_change, ago) },
  { title: "Dead letters", kind: "number", order: "dead_letters", show: (cell, c) => showNumber(cell, c.dead_letters, count, { tone: "warn", or: orUnknown }) },
  { title: "Age", kind: "number", order: "age", show: showAge },
  { title: "Snapshot", kind: "snapshot", show: showSnapshot },
  { title: "Action", kind: "action", show: showButton }];

/** On a phone, the label stands in for the table's heading. */
const newCell = ({ title, kind }) => {
  const cell = make("td", undefined, kind);
  cell.dataset.label = title;
  return cell;
};

export class Collections {
  changed = new Rates();
  copied = new Rates();
  #order = "trouble";
  #from = 0;
  #total = 0;
  #summary = {};

  constructor(pipeline, node) {
    this.node = node;
    this.pipeline = pipeline;
    this.actions = new Actions($(".outcome", node), { ended: () => this.poll.now() });
    const search = $("input", node);
    this.poll = new Poll(
      () => get(pipelinePath(pipeline, "collections", { search: search.value, order: this.#order, from: this.#from, limit: PAGE })),
      answer => this.#show(answer));
    search.addEventListener("input", () => this.#turnTo(0));
    node.addEventListener("toggle", () => node.open && this.poll.now());
    this.previous = button("Previous", () => this.#turnTo(this.#from - PAGE));
    this.next = button("Next", () => this.#turnTo(this.#from + PAGE));
    this.previous.hidden = this.next.hidden = true;
    $(".buttons", node).append(this.previous, this.next);
    $(".wide", node).ariaLabel = "Collections of " + pipeline;
    $("thead tr", node).append(...COLUMNS.map(column => this.#heading(column)));
  }

  snapshotRequest({ name }) {
    const title = "New snapshot of " + name;
    return {
      address: pipelinePath(this.pipeline, "snapshot"), body: { collections: [name] }, title, subject: title,
      consequence: snapshotWarning(name),
    };
  }

  /** A second click returns to the usual order, trouble first. */
  #heading({ title, kind, order }) {
    const cell = Object.assign(make("th", undefined, kind), { scope: "col" });
    const sort = () => {
      this.#order = this.#order === order ? "trouble" : order;
      for (const each of cell.parentElement.children) each.ariaSort = null;
      if (this.#order === order) cell.ariaSort = order === "name" ? "ascending" : "descending";
      this.#turnTo(0);
    };
    cell.append(order ? button(title, sort, "Sort by " + title) : make("span", title, kind === "action" ? "hidden" : ""));
    return cell;
  }

  #turnTo(from) {
    this.#from = Math.max(0, from);
    this.poll.now();
  }

  get knowsSnapshots() {
    return this.#summary.collections !== null;
  }

  update(pipeline) {
    this.actions.update(pipeline);
    this.#summary = pipeline.copy.summary;
    this.#title();
    if (this.node.open) this.poll.ifOlderThan(1900);
  }

  #title() {
    const { collections = 0, suspended } = this.#summary;
    // The API counts a suspended collection as pending too, although no snapshot of it runs.
    const pending = Math.max(0, this.#summary.pending - suspended);
    const trouble = [
      pending && count(pending) + " with an incomplete snapshot",
      suspended && count(suspended) + " whose table rejects writes"].filter(Boolean).join(", ");
    const all = collections === null ? "unknown" : count(Math.max(collections, this.#total));
    setText($("summary", this.node), `Collections: ${all}${trouble && ` (${trouble})`}`);
  }

  #show({ total, matching, from, collections }) {
    // Collections can be dropped while the last page is shown.
    if (from > 0 && !collections.length) return this.#turnTo(0);
    this.#total = total;
    this.#title();
    const isPaged = matching > PAGE, isSearched = $("input", this.node).value !== "";
    $(".bar", this.node).hidden = total <= PAGE && !isSearched;
    $(".wide", this.node).hidden = !collections.length;
    setText($(".found", this.node), isPaged
      ? `${count(from + 1)}–${count(from + collections.length)} of ${count(matching)}` : matching ? count(matching) + " found" : "No collection has that in its name.");
    this.previous.hidden = this.next.hidden = !isPaged;
    this.previous.disabled = from === 0;
    this.next.disabled = from + collections.length >= matching;
    const body = $("tbody", this.node);
    while (body.rows.length > collections.length) body.lastElementChild.remove();
    collections.forEach((collection, i) => {
      const row = body.rows[i] ?? body.insertRow();
      row.classList.toggle("left-out", isLeftOut(collection));
      COLUMNS.forEach((column, j) => column.show(row.cells[j] ?? row.appendChild(newCell(column)), collection, this));
    });
  }
}
