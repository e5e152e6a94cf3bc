// Reads the HTTP API.
import { setInstanceTime } from "./format.js";
import { fetchWith, knownToken } from "./token.js";

const ANSWERED_WITHIN_MILLIS = 40000;

export const pipelinePath = (name, rest, query) =>
  `api/pipelines/${encodeURIComponent(name)}/${rest}${query ? "?" + new URLSearchParams(query) : ""}`;

/** Throws the API's message unless the status is one of the expected. Only the answers about pipelines depend on the token. */
export const get = async (address, expected = [200]) => {
  const answer = await fetchWith(address.startsWith("api/pipelines") ? knownToken() : null, address, { signal: AbortSignal.timeout(ANSWERED_WITHIN_MILLIS) });
  setInstanceTime(Date.parse(answer.headers.get("Date")));
  const body = await answer.json();
  if (!expected.includes(answer.status)) throw new Error(body.message);
  return body;
};

/** Polls one resource, with one request at a time. */
export class Poll {
  #askedAt = -Infinity;
  #latest = 0;
  #waiting = false;

  /** `failed` gets the error; by default the page's own notice is enough, and the next poll tries again. */
  constructor(ask, show, failed = () => {}) {
    Object.assign(this, { ask, show, failed });
  }

  ifOlderThan(millis) {
    if (!this.#waiting && performance.now() - this.#askedAt >= millis) this.now();
  }

  /** Call it when the query has changed. Responses to earlier queries are dropped. */
  async now() {
    const mine = ++this.#latest;
    this.#askedAt = performance.now();
    this.#waiting = true;
    const outcome = await this.ask().then(answer => () => this.show(answer), error => () => this.failed(error));
    if (mine !== this.#latest) return;
    this.#waiting = false;
    outcome();
  }
}

/** How fast counters grow, over the last ten seconds: snapshots and batches move in steps. */
export class Rates {
  #seen = new Map();

  /** The growth per second; null until two samples are far enough apart. */
  of(key, value) {
    const now = performance.now();
    const seen = (this.#seen.get(key) ?? []).filter(it => now - it.at < 10000 && it.value <= value);
    this.#seen.set(key, [...seen, { at: now, value }]);
    return seen.length && now - seen[0].at >= 500 ? (value - seen[0].value) * 1000 / (now - seen[0].at) : null;
  }
}
