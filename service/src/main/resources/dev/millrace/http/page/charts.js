// The charts of one pipeline, drawn by uPlot.
import { get, pipelinePath, Poll } from "./api.js";
import { $, make, setText } from "./dom.js";
import { bytes, clock, count, duration, rate, shortCount, timeOfDay } from "./format.js";

// If the library cannot load in a browser, the page still has all values as text.
const library = import("./uplot.js").then(module => module.default);

const SPANS = [
  { key: "minutes", label: "5 min", name: "last 5 minutes", pollMillis: 900 },
  { key: "hour", label: "1 hour", name: "last hour", pollMillis: 10000 },
  { key: "day", label: "1 day", name: "last day", pollMillis: 60000 }];

// The possible distances between the ticks of an axis.
const DECIMAL = Array.from({ length: 13 }, (_, i) => [1, 2, 5].map(n => n * 10 ** i)).flat();
const BINARY = Array.from({ length: 44 }, (_, i) => 2 ** i);
const SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14400, 21600, 43200];
const LAG = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 1800, 7200, 14400, 21600, ...DECIMAL.map(n => n * 86400)];

const FIGURES = [
  { key: "rate", name: "Changes per second", value: rate, mark: shortCount, steps: DECIMAL, colour: "--accent" },
  { key: "lag", name: "Lag", value: duration, mark: duration, steps: LAG, colour: "--accent" },
  { key: "dead_letters", name: "Dead letters", value: count, mark: shortCount, steps: DECIMAL, colour: "--warn", isStepped: true },
  { key: "memory", name: "Memory of this instance", value: bytes, mark: bytes, steps: BINARY, colour: "--accent" }];

/** A new pipeline's samples fill the width of the chart once there are this many. */
const FEWEST_POINTS = 15;

const colour = name => getComputedStyle(document.documentElement).getPropertyValue(name);

/** The ticks of an axis: zero, and up to three steps that reach at least the highest value. */
const marksUpTo = (highest, steps) => {
  const step = steps.find(it => 3 * it >= highest) ?? highest;
  return Array.from({ length: Math.max(2, Math.ceil(highest / step)) + 1 }, (_, i) => i * step);
};

class Chart {
  node = make("figure", undefined, "chart");
  #area = make("div", undefined, "plot");
  #data = [[], []];
  #plot;

  constructor(figure, group) {
    this.figure = figure;
    const caption = make("figcaption");
    caption.append(make("span", figure.name, "name"), make("span", "–", "value"), " ", make("span", "", "note quiet"));
    this.#area.role = "img";
    this.#area.ariaLabel = figure.name;
    this.node.append(caption, this.#area);
    library.then(uPlot => {
      this.#plot = new uPlot(this.#options(uPlot, group), this.#data, this.#area);
      this.resized = new ResizeObserver(() => this.#area.clientWidth && this.#plot.setSize(this.#size()));
      this.resized.observe(this.#area);
    });
  }

  #size() {
    return { width: this.#area.clientWidth || 240, height: this.#area.clientHeight || 120 };
  }

  #known() {
    return this.#data[1].filter(value => value !== null);
  }

  #options(uPlot, group) {
    const { figure } = this, line = () => colour(figure.colour);
    const marks = () => marksUpTo(Math.max(0, ...this.#known()), figure.steps);
    const axis = { stroke: () => colour("--quiet"), font: "11px " + getComputedStyle(document.body).fontFamily, gap: 4 };
    const rule = { stroke: () => colour("--line"), width: 1 };
    return {
      ...this.#size(),
      padding: [10, 16, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false }, sync: { key: group }, points: { size: 7, fill: line } },
      scales: { y: { range: () => [0, marks().at(-1)] } },
      axes: [
        { ...axis, size: 24, space: 70, incrs: SECONDS, grid: { show: false }, ticks: { ...rule, size: 4 },
          values: (plot, times, index, space, step) => times.map(time => timeOfDay(time * 1000, step < 60)) },
        { ...axis, size: figure.mark === shortCount ? 38 : 54, splits: marks, grid: rule, ticks: { show: false },
          values: (plot, values) => values.map(value => value ? figure.mark(value) : "0") }],
      series: [{}, {
        stroke: line, fill: () => line() + "1f", width: 1.5,
        paths: figure.isStepped ? uPlot.paths.stepped({ align: 1 }) : uPlot.paths.linear(),
        // Draw points while there are few values: a line alone would not show a single one.
        points: { show: () => this.#known().length < 5, size: 5, fill: line } }],
      hooks: { setCursor: [() => this.#caption()] },
    };
  }

  show(times, values, span) {
    this.#data = [times, values];
    this.#plot?.setData(this.#data);
    const known = this.#known(), { name, value } = this.figure;
    this.#area.ariaLabel = `${name}, ${span.name}: ` + (known.length
      ? `from ${value(Math.min(...known))} to ${value(Math.max(...known))}` : "no figures yet");
    this.#caption();
  }

  /** Shows the value under the pointer and its time, or else the newest and the highest value. */
  #caption() {
    const [times, values] = this.#data, known = this.#known(), at = this.#plot?.cursor.idx ?? null;
    const shown = (at === null ? values.at(-1) : values[at]) ?? null;
    setText($(".value", this.node), shown === null ? "–" : this.figure.value(shown));
    setText($(".note", this.node), at !== null && at < times.length ? "at " + clock(times[at] * 1000)
      : known.length ? "peak " + this.figure.value(Math.max(...known)) : "no figures yet");
  }

  close() {
    this.resized?.disconnect();
    this.#plot?.destroy();
  }
}

export class Charts {
  #span = SPANS[0];

  constructor(pipeline, node, choice) {
    this.charts = FIGURES.map(figure => new Chart(figure, pipeline));
    node.append(...this.charts.map(chart => chart.node));
    this.poll = new Poll(() => get(pipelinePath(pipeline, "figures", { span: this.#span.key })), answer => this.#show(answer));
    for (const span of SPANS) {
      const label = make("label", span.label), radio = make("input");
      Object.assign(radio, { type: "radio", name: "span " + pipeline, checked: span === this.#span, ariaLabel: span.label });
      radio.addEventListener("change", () => {
        this.#span = span;
        this.poll.now();
      });
      label.append(radio);
      choice.append(label);
    }
  }

  update() {
    this.poll.ifOlderThan(this.#span.pollMillis);
  }

  /** Leaves out the time before the first figure, which would squeeze the line into the last pixels. */
  #show(answer) {
    const { length } = answer.rate, first = answer.rate.findIndex(value => value !== null);
    const from = Math.min(first < 0 ? length : first, length - FEWEST_POINTS);
    const times = answer.rate.map((_, i) => answer.until - (length - 1 - i) * answer.step_seconds).slice(from);
    for (const chart of this.charts) chart.show(times, answer[chart.figure.key].slice(from), this.#span);
  }

  close() {
    this.charts.forEach(chart => chart.close());
  }
}
