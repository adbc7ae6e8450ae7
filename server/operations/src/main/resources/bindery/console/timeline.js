// Shows who held an address or prefix, or what a subscriber held, and for which times that is unknown.

import { badge, byId, detail, element, errorNotice, identifier, note, notice, table, warningNotice } from "./dom.js";
import { dateTime } from "./format.js";
import { ASSUMED_LINE, clientCell, endCell, leaseName, LOCATION_COLUMNS } from "./holder.js";
import { lookup, warnings } from "./lookup.js";
import { writeUrl } from "./search-url.js";
import { saveButton } from "./spreadsheet.js";
import { timelineChart } from "./timeline-chart.js";

const MINUTE_SECONDS = 60;

const section = byId("timeline");
const statusArea = byId("timeline-status");

let subject = "";
let searched = {};
let running = new AbortController();

const time = (seconds) => element("time", "", dateTime(seconds));

// Merges the three lists of the response. Each interval has a kind, and `from` and `until` in
// seconds, both inclusive.
function intervals(history) {
  const range = (kind, label) => (interval) =>
    ({ ...interval, kind, label, from: Number(interval.from), until: Number(interval.until) });
  return [
    ...history.periods.map((period) => ({
      ...period,
      kind: "held",
      from: Number(period.since),
      until: Number(period.end === "STILL_HELD" ? history.summary.time : period.until),
    })),
    ...history.unknown.map(range("unknown", "unknown")),
    ...history.vacant.map(range("vacant", history.address ? "nobody" : "no lease")),
  ].sort((a, b) => a.from - b.from);
}

// Returns the rows of the table. An unknown time within a period becomes a note of that period, and
// adjacent unknown times share a row.
function rows(all) {
  const periods = all.filter(({ kind }) => kind === "held").map((period) => ({ ...period, notes: [] }));
  const outside = [];
  function addOutside(from, until, description) {
    const last = outside.at(-1);
    if (from > until) return;
    if (last?.until === from - 1) Object.assign(last, { until, reasons: last.reasons.add(description) });
    else outside.push({ kind: "unknown", from, until, reasons: new Set([description]) });
  }
  for (const { from, until, description } of all.filter(({ kind }) => kind === "unknown")) {
    let next = from;
    for (const period of periods.filter((one) => one.from <= until && one.until >= from)) {
      period.notes.push({ from: Math.max(from, period.from), until: Math.min(until, period.until), description });
      addOutside(next, period.from - 1, description);
      next = Math.max(next, period.until + 1);
    }
    addOutside(next, until, description);
  }
  return [...periods, ...outside, ...all.filter(({ kind }) => kind === "vacant")].sort((a, b) => a.from - b.from);
}

function state(interval) {
  if (interval.kind === "vacant") return badge("neutral", interval.label);
  if (interval.kind === "unknown") return badge("warn", "unknown");
  return [interval.uncertain ? badge("warn", "unknown") : badge("accent", "held"), detail(leaseName(interval.lease))];
}

const until = (interval) => (interval.kind === "held" ? endCell(interval) : time(interval.until));

function holder(row) {
  if (row.kind !== "held") return [...(row.reasons ?? [])].map((reason) => detail(reason));
  return [
    row.uncertain ? detail("Last known holder:") : "",
    clientCell(row),
    row.line_assumed ? detail(ASSUMED_LINE) : "",
    row.notes.map((part) => detail("Unknown from ", time(part.from), " to ", time(part.until), `: ${part.description}`)),
  ].flat();
}

function columns(history) {
  return [
    { title: "State", cell: state },
    {
      title: "From (UTC)",
      cell: (interval) => [time(interval.from), interval.may_start_earlier ? detail("or earlier") : ""],
    },
    { title: "Until (UTC)", cell: until },
    { title: "Holder", cell: holder },
    ...(history.periods.length === 0 ? [] : LOCATION_COLUMNS),
  ];
}

// Says "nobody" only if the node reports the whole time as vacant.
function answer(history) {
  const isSecond = history.from === history.to;
  const when = `${isSecond ? "At" : `From ${dateTime(history.from)} to`} ${dateTime(history.to)} UTC, `;
  const certain = history.periods.filter((period) => !period.uncertain);
  const name = (period) => (history.address ? period.holder.client : period.lease);
  const names = identifier([...new Set((certain.length > 0 ? certain : history.periods).map(name))].join(" and "));
  const [held, vacant, noun] = history.address
    ? ["it was held by ", "nobody held it.", "holder"]
    : ["it had ", "it had no lease.", "lease"];
  if (certain.length > 0) {
    const isPartial = !isSecond && history.unknown.length > 0;
    return notice(isPartial ? "warn" : "accent", when, held, names, ".", isPartial ? " Part of that time is unknown." : "");
  }
  if (history.vacant.length > 0 && history.unknown.length === 0) {
    return history.summary.relay_data_warnings.length > 0 ? notice("warn", when, "no lease was found.") : notice("", when, vacant);
  }
  const reasons = history.unknown.map((interval) => interval.description).join("; ");
  return notice("warn", when, `the ${noun} is unknown: ${reasons}.`,
    ...(history.periods.length > 0 ? [` The last known ${noun} is `, names, "."] : []));
}

function clear() {
  running.abort();
  [statusArea, byId("timeline-chart"), byId("timeline-table")].forEach((part) => part.replaceChildren());
}

const isoTime = (seconds) => `${dateTime(seconds).replace(" ", "T")}Z`;

async function load() {
  clear();
  running = new AbortController();
  const { signal } = running;
  const from = byId("timeline-from").value.trim();
  const to = byId("timeline-to").value.trim();
  writeUrl({ ...searched, history: subject, from, to });
  const request = (times) => ({ "search.any": subject, ...(times.from && !times.to ? { at: times.from } : times) });
  statusArea.replaceChildren(note("Reading the history"));
  try {
    const history = await lookup("history", request({ from, to }), signal);
    const seconds = from === "" ? Infinity : history.to - history.from + 1;
    // "5m ago" would mean another time in a shared URL or a saved file.
    const fixed = { from: from && isoTime(history.from), to: (from || to) && seconds > 1 ? isoTime(history.to) : "" };
    writeUrl({ ...searched, history: subject, ...fixed });
    const all = intervals(history);
    const { truncated } = history.summary;
    statusArea.replaceChildren(
      seconds <= MINUTE_SECONDS ? answer(history) : "",
      from === "" ? note("Records before ", time(history.from), " are incomplete.") : "",
      truncated ? notice("warn", "There are more periods than shown. Enter a shorter range.") : "",
      ...warnings(history.summary).map(warningNotice),
      element("p", "actions", saveButton("history", request({ ...fixed, to: isoTime(history.to) }), signal)));
    if (seconds > 1) byId("timeline-chart").append(timelineChart(all, Number(history.from), Number(history.to)));
    byId("timeline-table").append(table(columns(history), rows(all).reverse()));
  } catch (error) {
    if (!signal.aborted) statusArea.replaceChildren(errorNotice(error));
  }
}

byId("timeline-form").addEventListener("submit", (event) => {
  event.preventDefault();
  load();
});

// Takes the fields of the URL. Without times, it keeps those in the form.
export function openTimeline({ find, by = "", history, from, to }) {
  searched = { find, by };
  subject = history;
  if (from || to) [byId("timeline-from").value, byId("timeline-to").value] = [from, to];
  section.querySelector("h3 .id").textContent = subject;
  section.hidden = false;
  load();
}

export function closeTimeline() {
  clear();
  subject = "";
  section.querySelector("h3 .id").textContent = "";
  byId("timeline-form").reset();
  section.hidden = true;
}
