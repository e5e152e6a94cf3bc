// One pipeline: a line that is always shown, and a body that exists only while it is open.
import { Actions } from "./actions.js";
import { pipelinePath, Rates } from "./api.js";
import { Audit } from "./audit.js";
import { Charts } from "./charts.js";
import { Collections } from "./collections.js";
import { $, fromTemplate, make, setMessage, setText, setTone } from "./dom.js";
import { age, bytes, count, counted, duration, orDash, orUnknown, rate, secondsAgo } from "./format.js";
import { stateOf, timeText, verdictOf } from "./health.js";
import { History } from "./history.js";
import { DeadLetters } from "./letters.js";
import { Notices } from "./notices.js";
import { showSnapshot, snapshotOf, snapshotWarning } from "./snapshot.js";
import { Verification } from "./verification.js";
import { Views, withoutIndex } from "./views.js";

const toneOf = p => verdictOf(p)?.tone ?? "warn";

/** A follower has no verdict, and says what it waits for. */
const problemOf = p => p.health ? p.health.reason : p.detail;

const LONG_LAG_SECONDS = 60;

const FIGURES = [
  ["Delivered", p => count(p.events), "Changes and snapshot documents written to the target"],
  ["Data written", p => bytes(p.bytes_out), "Bytes written to the target"],
  ["Queue", p => bytes(p.queue_bytes), "Bytes read from MongoDB that wait for delivery to the target"],
  ["Restarts", p => count(p.restarts), "Starts of the pipeline after its first start"],
  ["Position saved", p => orUnknown(p.saved_age_seconds, secondsAgo), "When the resume position was last saved"],
  ["Oplog lasts", p => orUnknown(p.copy.history_left_seconds, duration), "If delivery stops now, MongoDB's oplog contains the resume position for this long"]];

const commitText = ({ time, consistent, reason }, deadLetters) => !time ? "unknown"
  : consistent ? `${time}. The target contains all changes up to this time${deadLetters ? ", except " + counted(deadLetters, "dead letter") : ""}.`
  : `${time}. The target is not consistent${reason ? ": " + reason : ""}.`;

// The instance also returns status 200 if it cannot store a stop, or if a started pipeline cannot reach its servers.
const toneOfStop = p => !p.stop ? null : p.stop.stored ? "good" : "warn";
const toneOfStart = p => ({ running: "good", ended: "good", failed: null, "stopped on request": null, starting: "warn", retrying: "warn", waiting: "warn" })[stateOf(p)];

class Body {
  node = fromTemplate("pipeline-body");
  #at = selector => $(selector, this.node);

  constructor(name, refresh) {
    this.figures = FIGURES.map(([label, , title]) => {
      const entry = Object.assign(make("div"), { title });
      entry.append(make("dt", label), make("dd"));
      return this.#at(".figures").appendChild(entry).lastChild;
    });
    this.verification = new Verification(name, this.#at(".verification"));
    this.#addActions(name, refresh);
    this.charts = new Charts(name, this.#at(".charts"), this.#at(".span"));
    this.parts = [
      this.actions,
      this.verification,
      this.charts,
      new Notices(name, this.#at(".notices")),
      new DeadLetters(name, this.#at(".letters")),
      new Collections(name, this.#at(".collections")),
      new Views(this.#at(".views")),
      new History(name, this.#at(".history")),
      new Audit(name, this.#at(".audit"))];
  }

  #addActions(name, refresh) {
    // The refresh drops the answers that are on their way, so the next update shows the effect of the request.
    const ended = () => {
      refresh();
      this.verification.poll.now();
    };
    this.actions = new Actions(this.#at(".actions"), { ended });
    const add = (text, path, consequence, toneOf) => this.actions.add(text, `${text}: pipeline ${name}`, () =>
      ({ address: pipelinePath(name, path), title: `${text}: ${name}`, consequence, toneOf }));
    this.start = add("Start", "start", "The pipeline starts with the configuration file as it is now, and delivers the changes since its stop.", toneOfStart);
    this.start.classList.add("main");
    this.stop = add("Stop", "stop", "Millrace writes nothing more to the target until you start the pipeline, also after a restart."
      + " If MongoDB's oplog loses the resume position meanwhile, a new snapshot is necessary. Other pipelines continue.", toneOfStop);
    this.restart = add("Restart", "restart",
      "The pipeline starts again with the configuration file as it is now, and resumes where it stopped. Other pipelines continue.", toneOfStart);
    this.snapshot = add("New snapshot", "snapshot", snapshotWarning("all collections"));
    this.pause = add("Pause snapshots", "pause", "Millrace copies no more existing documents until you resume. It continues to deliver changes.");
    this.resume = add("Resume snapshots", "resume", "Millrace continues to copy existing documents.");
    // The comparison reports its own progress.
    add("Verify", "verify", "Millrace compares every document in MongoDB with the target. This changes no row, but takes time and loads both.", () => null);
  }

  update(p, snapshot) {
    this.#showTrouble(p);
    showSnapshot(this.#at(".progress"), snapshot);
    FIGURES.forEach(([, value], i) => setText(this.figures[i], value(p)));
    this.#showButtons(p);
    setMessage(this.#at(".commit"), commitText(p.copy.commit, p.dead_letters));
    setMessage(this.#at(".delivered"), p.position_time ?? "unknown");
    setText(this.#at(".delivered-token"), p.position ?? "");
    setMessage(this.#at(".saved"), p.saved_position_time ?? "unknown");
    setText(this.#at(".saved-token"), p.saved_position ?? "");
    this.parts.forEach(part => part.update(p));
  }

  #showButtons(p) {
    const isPaused = p.copy.edits.paused.length > 0;
    const wasAtSnapshots = [this.pause, this.resume].includes(document.activeElement);
    this.actions.keepFocus(() => {
      this.restart.classList.toggle("main", p.state === "stopped");
      this.start.hidden = !p.stop;
      this.stop.hidden = p.state === "waiting" || p.stop?.stored === true;
      this.restart.hidden = this.snapshot.hidden = Boolean(p.stop);
      this.pause.hidden = isPaused || !p.copy.progress || p.state !== "running";
      this.resume.hidden = !isPaused;
    }, wasAtSnapshots ? [this.pause, this.resume, this.snapshot, this.start] : [this.start, this.stop]);
  }

  #showTrouble(p) {
    const trouble = this.#at(".trouble"), advice = p.health?.advice;
    trouble.hidden = !problemOf(p);
    setTone(trouble, toneOf(p));
    setMessage(this.#at(".detail"), problemOf(p));
    setMessage(this.#at(".advice"), advice ? "What to do: " + advice : "");
    setText(this.#at(".time"), timeText(p));
  }
}

export class Pipeline {
  node = fromTemplate("pipeline");
  #rates = new Rates();
  #body;

  /** `refresh` reads the pipelines again at once. */
  constructor(name, isOpen, refresh) {
    Object.assign(this, { name, refresh });
    setText($(".name", this.node), name);
    this.node.open = isOpen;
    this.node.addEventListener("toggle", () => this.#updateBody());
  }

  #show = (selector, text, tone) => {
    const node = $(":scope > summary " + selector, this.node);
    setText(node, text);
    setTone(node, tone);
  };

  /** `p` is the pipeline as the API has it. */
  update(p) {
    this.last = p;
    const show = this.#show;
    // The rate is an average over some seconds, which would outlast a stop.
    const average = this.#rates.of("events", p.events), speed = p.state === "running" ? average : 0;
    this.node.classList.toggle("needs-you", toneOf(p) === "bad");
    show(".route", `${p.source} → ${p.sink}`, "quiet");
    this.snapshot = snapshotOf(p, this.#rates);
    const snapshot = p.state === "running" ? this.snapshot : null;
    show(".verdict", verdictOf(p)?.label ?? "", toneOf(p));
    show(".state", snapshot?.title ?? stateOf(p), "quiet");
    show(".since", snapshot ? "" : "for " + age(p.since), "quiet");
    show(".rate", orDash(speed, rate) + (snapshot?.speed ? " rows/s" : " changes/s"), speed ? "" : "quiet");
    // During a snapshot, the lag is only its duration. It matters again if the snapshot or the stream stands still.
    if (snapshot && snapshot.speed !== 0 && p.stream_lag_seconds < LONG_LAG_SECONDS) show(".lag", snapshot.timeLeft);
    else show(".lag", "lag " + orUnknown(p.lag_seconds, duration), p.lag_seconds >= LONG_LAG_SECONDS + p.scan_pause_seconds ? "warn" : "quiet");
    show(".rejected", p.dead_letters ? counted(p.dead_letters, "dead letter") : "", "warn");
    const problem = $(".problem", this.node);
    setMessage(problem, problemOf(p) || withoutIndex(p));
    setTone(problem, problemOf(p) ? toneOf(p) : "warn");
    this.#updateBody();
  }

  /** Withdraws what the line claims about the present, until the next update. */
  showStale() {
    this.#show(".verdict", "unknown", "quiet");
    this.#show(".state", "was " + stateOf(this.last), "quiet");
    this.#show(".since", "");
    this.#show(".rate", "– changes/s", "quiet");
    this.#show(".lag", "lag unknown", "quiet");
  }

  #updateBody() {
    if (!this.node.open) return this.close();
    if (!this.#body) {
      this.#body = new Body(this.name, this.refresh);
      this.node.append(this.#body.node);
    }
    if (!this.node.hidden) this.#body.update(this.last, this.snapshot);
  }

  close() {
    this.#body?.charts.close();
    this.#body?.node.remove();
    this.#body = undefined;
  }
}
