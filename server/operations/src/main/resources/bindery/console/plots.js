// Plots this node's recent activity with uPlot.

import { byId, element, update } from "./dom.js";
import { number, timeOfDay } from "./format.js";
import uPlot from "./uplot.js";

const HEIGHT = 150;
const SECONDS_SHOWN_MIN = 300;
const TICK_SECONDS = [60, 120, 300, 600, 900, 1800];
const AXIS_FONT = "11px system-ui, sans-serif";
const COMPACT = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });

const charts = new Map();

// Returns a function, so that each redraw uses the current color scheme.
const color = (name) => () => getComputedStyle(document.body).getPropertyValue(name);

const quantity = (value, unit) => `${number(Number(value.toPrecision(3)))} ${unit}`;

function options(unit, onCursor) {
  const axis = {
    stroke: color("--faint"),
    font: AXIS_FONT,
    grid: { stroke: color("--line"), width: 1 },
    ticks: { show: false },
  };
  return {
    width: 0,
    height: HEIGHT,
    padding: [10, 16, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: "activity" } },
    hooks: { setCursor: [onCursor] },
    scales: {
      x: { time: false, range: (chart, min, max) => [Math.min(min, max - SECONDS_SHOWN_MIN), max] },
      y: { range: (chart, min, max) => [0, Math.max(1, max * 1.1)] },
    },
    axes: [
      {
        ...axis,
        size: 24,
        space: 55,
        incrs: TICK_SECONDS,
        values: (chart, ticks) => ticks.map((seconds) => timeOfDay(seconds).slice(0, "hh:mm".length)),
      },
      {
        ...axis,
        size: 42,
        label: unit,
        labelFont: AXIS_FONT,
        labelSize: 16,
        values: (chart, ticks) => ticks.map((value) => COMPACT.format(value)),
      },
    ],
    series: [{}, { stroke: color("--accent"), fill: color("--accent-soft"), width: 1.5, points: { show: false } }],
  };
}

// Describes the sample under the cursor, or else the latest one and the maximum.
function describe(chart, unit) {
  const [times, values] = chart.data;
  const index = chart.cursor.idx;
  if (values.length === 0) return "No samples yet";
  if (index != null && index < values.length) {
    return `${quantity(values[index], unit)} at ${timeOfDay(times[index])}`;
  }
  return `Now ${quantity(values.at(-1), unit)}, maximum ${quantity(Math.max(...values), unit)}`;
}

function createChart(plot) {
  const reading = element("span", "detail");
  const area = element("div", "plot");
  area.ariaHidden = "true"; // the caption has the values
  byId("plots").append(element("figure", "", element("figcaption", "", plot.title, reading), area));
  const showReading = (chart) => update(reading, describe(chart, plot.unit));
  const chart = new uPlot(options(plot.unit, showReading), [[], []], area);
  new ResizeObserver(() => chart.setSize({ width: area.clientWidth, height: HEIGHT })).observe(area);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => chart.redraw(false, true));
  return (data) => {
    chart.setData(data);
    showReading(chart);
  };
}

export function showPlots(status) {
  for (const plot of status.plots) {
    if (!charts.has(plot.title)) charts.set(plot.title, createChart(plot));
    const last = plot.values.length - 1;
    const times = plot.values.map((value, index) => plot.last_millis / 1000 - (last - index) * status.plot_seconds);
    charts.get(plot.title)([times, plot.values]);
  }
}
