// The last errors and restarts of a pipeline.
import { get, pipelinePath, Poll } from "./api.js";
import { $, fill, lines, setText } from "./dom.js";
import { ago, count, duration } from "./format.js";

const KINDS = { retry: ["error", "warn"], stop: ["failed", "bad"], restart: ["restart"], failover: ["failover"] };

const cells = ({ kind, code, message, first, last, count: times, resumed }) => [
  lines([first], [times > 1 && "to " + last, "quiet"]),
  lines(KINDS[kind], [times > 1 && count(times) + " times", "quiet"]),
  lines([code ? `${code}: ${message}` : message]),
  lines([resumed ? "running after " + duration((Date.parse(resumed) - Date.parse(first)) / 1000) : "not resumed", "quiet"])];

export class History {
  constructor(pipeline, node) {
    this.node = node;
    this.poll = new Poll(() => get(pipelinePath(pipeline, "history")), entries => this.#show(entries));
  }

  update() {
    this.poll.ifOlderThan(1900);
  }

  #show(entries) {
    this.node.hidden = !entries.length;
    setText($("summary span", this.node), entries.length ? "the last one " + ago(entries[0].last) : "");
    fill($("table", this.node), entries, cells);
  }
}
