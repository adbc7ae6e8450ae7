// Draws the intervals of a lease's history as bars on a time axis.

import { element } from "./dom.js";
import { dateTime } from "./format.js";

const CLIENT_COLORS = 4;

// The range includes both `from` and `to`, in seconds.
export function timelineChart(intervals, from, to) {
  const clients = [...new Set(intervals.filter((one) => one.holder).map((one) => one.holder.client))];
  const percent = (seconds) => 100 * Math.min(1, Math.max(0, (seconds - from) / (to + 1 - from)));

  function bar(interval) {
    const label = interval.holder?.client ?? interval.label;
    const color = interval.holder ? ` client-${clients.indexOf(label) % CLIENT_COLORS}` : "";
    const node = element("div", `bar ${interval.kind}${color}`, element("span", "", label));
    node.title = `${label}, from ${dateTime(interval.from)} UTC`;
    node.style.left = `min(${percent(interval.from)}%, 100% - var(--bar-width-min))`;
    node.style.width = `${percent(interval.until + 1) - percent(interval.from)}%`;
    return node;
  }

  // Intervals that overlap get separate lanes, so that none hides another.
  const lanes = [];
  for (const interval of intervals) {
    const free = lanes.find((lane) => lane.at(-1).until <= interval.from);
    if (free) free.push(interval);
    else lanes.push([interval]);
  }
  const ticks = [from, Math.round((from + to) / 2), to].map((seconds) => element("time", "", dateTime(seconds)));
  return element("div", "",
    ...lanes.map((lane) => element("div", "lane", ...lane.map(bar))),
    element("div", "axis", ...ticks));
}
