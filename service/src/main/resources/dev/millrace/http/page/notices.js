// The notices of a pipeline: one line, which opens to each advice above a table of what it concerns.
import { get, pipelinePath, Poll } from "./api.js";
import { $, fill, fromTemplate, make, setChildren, setMessage, setText } from "./dom.js";
import { counted } from "./format.js";

const noticesInBrief = ({ postponed_changes: postponed, missing_values: missing }) => [
  postponed.length && counted(postponed.length, "table") + " with postponed changes",
  missing.length && "Columns lack " + counted(missing.reduce((sum, it) => sum + it.count, 0), "value")].filter(Boolean).join(". ");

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
    const all = p.postponed_changes.length + p.missing_values.length;
    this.node.hidden = !all;
    setText($("summary strong", this.node), counted(all, "notice"));
    setText($("summary span", this.node), noticesInBrief(p));
    if (all && this.node.open) this.poll.ifOlderThan(1900);
  }
}
