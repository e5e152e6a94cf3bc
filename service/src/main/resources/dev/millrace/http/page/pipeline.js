// One pipeline: a line that is always shown, and a body that exists only while it is open.
import { Actions } from "./actions.js";
import { get, pipelinePath, Poll, Rates } from "./api.js";
import { Audit } from "./audit.js";
import { Charts } from "./charts.js";
import { Collections } from "./collections.js";
import { $, fromTemplate, make, setMessage, setText, setTone } from "./dom.js";
import { age, bytes, count, counted, duration, orDash, rate, secondsAgo } from "./format.js";
import { stateOf, timeText, verdictOf } from "./health.js";
import { History } from "./history.js";
import { DeadLetters } from "./letters.js";
import { Notices } from "./notices.js";
import { showSnapshot, snapshotOf, snapshotWarning } from "./snapshot.js";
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
  ["Position saved", p => orDash(p.saved_age_seconds, secondsAgo), "When the resume position was last saved"],
  ["Oplog lasts", p => orDash(p.copy.history_left_seconds, duration), "If delivery stops now, MongoDB's oplog contains the resume position for this long"]];

const commitText = ({ time, consistent, reason }, deadLetters) => !time ? "none yet"
  : consistent ? `${time}. The target contains all changes up to this time${deadLetters ? ", except " + counted(deadLetters, "dead letter") : ""}.`
  : `${time}. The target is not consistent${reason ? ": " + reason : ""}.`;

const verificationTone = v => v.state === "failed" ? "bad" : v.state !== "done" ? "quiet" : v.equal ? "good" : v.differences ? "bad" : "warn";

class Body {
  node = fromTemplate("pipeline-body");
  #at = selector => $(selector, this.node);

  constructor(name) {
    this.figures = FIGURES.map(([label, , title]) => {
      const entry = Object.assign(make("div"), { title });
      entry.append(make("dt", label), make("dd"));
      return this.#at(".figures").appendChild(entry).lastChild;
    });
    this.verification = new Poll(() => get(pipelinePath(name, "verify")), answer => this.#showVerification(answer));
    this.#addActions(name);
    this.charts = new Charts(name, this.#at(".charts"), this.#at(".span"));
    this.parts = [
      this.charts,
      new Notices(name, this.#at(".notices")),
      new DeadLetters(name, this.#at(".letters")),
      new Collections(name, this.#at(".collections")),
      new Views(this.#at(".views")),
      new History(name, this.#at(".history")),
      new Audit(name, this.#at(".audit"))];
  }

  #addActions(name) {
    const actions = new Actions(this.#at(".actions"), { ended: () => this.verification.now() });
    const add = (text, path, consequence) => actions.add(text, `${text}: pipeline ${name}`, () =>
      ({ address: pipelinePath(name, path), title: `${text}: ${name}`, consequence }));
    this.start = add("Start", "start", "The pipeline starts with the configuration file as it is now, and delivers the changes since its stop.");
    this.start.classList.add("main");
    this.stop = add("Stop", "stop", "Millrace writes nothing more to the target until you start the pipeline, also after a restart."
      + " If MongoDB's oplog loses the resume position meanwhile, a new snapshot is necessary. Other pipelines continue.");
    this.restart = add("Restart", "restart",
      "The pipeline starts again with the configuration file as it is now, and resumes where it stopped. Other pipelines continue.");
    this.snapshot = add("New snapshot", "snapshot", snapshotWarning("all collections"));
    this.pause = add("Pause snapshots", "pause", "Millrace copies no more existing documents until you resume. It continues to deliver changes.");
    this.resume = add("Resume snapshots", "resume", "Millrace continues to copy existing documents.");
    add("Verify", "verify", "Millrace compares every document in MongoDB with the target. This only reads, but takes time and loads both.");
  }

  update(p, snapshot) {
    this.#showTrouble(p);
    showSnapshot(this.#at(".progress"), snapshot);
    FIGURES.forEach(([, value], i) => setText(this.figures[i], value(p)));
    const isPaused = p.copy.edits.paused.length > 0;
    this.restart.classList.toggle("main", p.state === "stopped");
    this.start.hidden = !p.stop;
    this.stop.hidden = p.state === "waiting" || p.stop?.stored === true;
    this.restart.hidden = this.snapshot.hidden = Boolean(p.stop);
    this.pause.hidden = isPaused || !p.copy.progress;
    this.resume.hidden = !isPaused;
    setMessage(this.#at(".commit"), commitText(p.copy.commit, p.dead_letters));
    setMessage(this.#at(".delivered"), p.position_time ?? "none yet");
    setText(this.#at(".delivered-token"), p.position ?? "");
    setMessage(this.#at(".saved"), p.saved_position_time ?? "none yet");
    setText(this.#at(".saved-token"), p.saved_position ?? "");
    this.parts.forEach(part => part.update(p));
    this.verification.ifOlderThan(3000);
  }

  #showTrouble(p) {
    const trouble = this.#at(".trouble"), advice = p.health?.advice;
    trouble.hidden = !problemOf(p);
    setTone(trouble, toneOf(p));
    setMessage(this.#at(".detail"), problemOf(p));
    setMessage(this.#at(".advice"), advice ? "What to do: " + advice : "");
    setText(this.#at(".time"), timeText(p));
  }

  #showVerification(answer) {
    const line = this.#at(".verified");
    line.hidden = answer.state === "none";
    setMessage(line, answer.message);
    setTone(line, verificationTone(answer));
  }
}

export class Pipeline {
  node = fromTemplate("pipeline");
  #rates = new Rates();
  #body;

  constructor(name, isOpen) {
    this.name = name;
    setText($(".name", this.node), name);
    this.node.open = isOpen;
    this.node.addEventListener("toggle", () => this.#updateBody());
  }

  /** `p` is the pipeline as the API has it. */
  update(p) {
    this.last = p;
    const show = (selector, text, tone) => {
      const node = $(":scope > summary " + selector, this.node);
      setText(node, text);
      setTone(node, tone);
    };
    const speed = this.#rates.of("events", p.events);
    this.node.classList.toggle("needs-you", toneOf(p) === "bad");
    show(".route", `${p.source} → ${p.sink}`, "quiet");
    const snapshot = this.snapshot = snapshotOf(p, this.#rates);
    show(".verdict", verdictOf(p)?.label ?? "", toneOf(p));
    show(".state", snapshot?.title ?? stateOf(p), "quiet");
    show(".since", snapshot ? "" : "for " + age(p.since), "quiet");
    show(".rate", orDash(speed, rate) + (snapshot?.speed ? " rows/s" : " changes/s"), speed ? "" : "quiet");
    // During a snapshot, the lag is only its duration. It matters again if the snapshot or the stream stands still.
    if (snapshot && snapshot.speed !== 0 && p.stream_lag_seconds < LONG_LAG_SECONDS) show(".lag", snapshot.timeLeft);
    else show(".lag", "lag " + orDash(p.lag_seconds, duration), p.lag_seconds >= LONG_LAG_SECONDS + p.scan_pause_seconds ? "warn" : "quiet");
    show(".rejected", p.dead_letters ? counted(p.dead_letters, "dead letter") : "", "warn");
    const problem = $(".problem", this.node);
    setMessage(problem, problemOf(p) || withoutIndex(p));
    setTone(problem, problemOf(p) ? toneOf(p) : "warn");
    this.#updateBody();
  }

  #updateBody() {
    if (!this.node.open) return this.close();
    if (!this.#body) {
      this.#body = new Body(this.name);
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
