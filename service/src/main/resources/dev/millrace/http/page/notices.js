// The notices of a pipeline: one line, which opens to each advice above a table of what it concerns.
import { get, pipelinePath, Poll } from "./api.js";
import { $, fill, fromTemplate, make, setChildren, setMessage, setText } from "./dom.js";
import { counted } from "./format.js";

// The leader can be an older release, which does not report the types of columns.
const typesOf = (p, state) => (p.column_types ?? []).filter(it => it.state === state).length;

const noticesInBrief = ({ postponed_changes: postponed, missing_values: missing }, needed, changed) => [
  postponed.length && counted(postponed.length, "table") + " with postponed changes",
  missing.length && "Columns lack " + counted(missing.reduce((sum, it) => sum + it.count, 0), "value"),
  needed && counted(needed, "column") + " to retype",
  changed && counted(changed, "column") + " with a new type"].filter(Boolean).join(". ");

const showGroup = (node, { text, headings, rows }) => {
  const hasNumbers = headings.map((_, column) => rows.every(row => /^[\d,]+$/.test(row[column])));
  const show = (value, column) => cell => {
    setText(cell, value);
    cell.classList.toggle("number", hasNumbers[column]);
    return cell;
  };
  const head = $("thead tr", node);
  setMessage($("p", node), text);
  setChildren(head, headings.map((heading, i) => show(heading, i)(head.cells[i] ?? make("th"))));
  fill($(".wide", node), rows, row => row.map(show));
  return node;
};

export class Notices {
  constructor(pipeline, node) {
    this.node = node;
    const list = $("ul", node);
    this.poll = new Poll(
      () => get(pipelinePath(pipeline, "notices")),
      groups => setChildren(list, groups.map((group, i) => showGroup(list.children[i] ?? fromTemplate("notice"), group))));
    node.addEventListener("toggle", () => node.open && this.poll.now());
  }

  update(p) {
    const needed = typesOf(p, "needs_command");
    const changed = typesOf(p, "changed");
    const all = p.postponed_changes.length + p.missing_values.length + needed + changed;
    this.node.hidden = !all;
    this.node.classList.toggle("warn", all > changed);
    setText($("summary strong", this.node), counted(all, "notice"));
    setText($("summary span", this.node), noticesInBrief(p, needed, changed));
    if (all && this.node.open) this.poll.ifOlderThan(1900);
  }
}
