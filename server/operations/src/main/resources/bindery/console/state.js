// Shows the cluster's state at the top of the page, or that the page is out of date.

import { badge, byId, detail, element, update } from "./dom.js";
import { dateTime, duration, number, plural } from "./format.js";
import { areSourcesKnown, isImport } from "./sources.js";

const STATES = {
  healthy: { tone: "good", verdict: "Cluster healthy" },
  degraded: { tone: "warn", verdict: "Cluster degraded" },
  unavailable: { tone: "bad", verdict: "Cluster unavailable" },
};

const RECENT_MILLIS = 300_000;

let lastStatus;

function showVerdict(tone, verdict, reason) {
  byId("state").className = tone;
  update(byId("verdict"), verdict);
  update(byId("reason"), reason);
  document.title = [verdict, lastStatus?.node, "Bindery"].filter(Boolean).join(" - ");
}

function headline(status) {
  const state = STATES[status.cluster_state];
  if (state === STATES.unavailable) return state;
  const isHealthy = state === STATES.healthy;
  if (status.problems.some((problem) => problem.can_cost_routes)) {
    return { tone: "bad", verdict: isHealthy ? "Routers may lack routes" : `${state.verdict}, and routers may lack routes` };
  }
  const warnings = status.problems.filter((problem) => problem.verdict !== "ok").length;
  return isHealthy && warnings > 0 ? { tone: "warn", verdict: `${state.verdict}, with ${plural(warnings, "warning")}` } : state;
}

function problemItem(problem) {
  const tone = problem.verdict === "ok" ? "neutral" : "warn";
  return element("li", "", badge(problem.can_cost_routes ? "bad" : tone, problem.name),
    element("div", "", problem.can_cost_routes ? element("strong", "", "Can cost routes: ") : "", problem.cause,
      detail(problem.remedy)));
}

function showProblems(problems) {
  const worstFirst = [...problems].sort((first, second) => second.can_cost_routes - first.can_cost_routes);
  update(byId("problems"), ...worstFirst.map(problemItem));
}

const total = (label, value, tone, ...details) =>
  element("div", "", element("dt", "", label), element("dd", tone, value, ...details));

// Says whether leases arrive. A small server can be quiet for hours, so that alone is no warning.
function updatesTotal(status) {
  const show = (...parts) => total("Lease updates", ...parts);
  const { sources } = status;
  if (!areSourcesKnown(status)) return show("Unknown", "warn");
  if (sources.every(isImport)) return show("Not arriving", "warn", detail(sources.length > 0 ? "Only imports" : "No source yet"));
  const connected = sources.filter((source) => !source.silent && source.feeders.some((feeder) => feeder.address));
  const count = detail(`${connected.length} of ${plural(sources.length, "source")} connected`);
  if (connected.length === 0) return show("Not arriving", "bad", count);
  const quietMillis = Math.min(...connected.map((source) => (source.sync ? 0 : source.lease_millis)).filter((millis) => millis >= 0));
  const silence = quietMillis === Infinity ? "None yet" : `None for ${duration(quietMillis)}`;
  const hasProblem = status.problems.some((problem) => problem.verdict !== "ok" && problem.sources.length > 0);
  return show(quietMillis < RECENT_MILLIS ? "Arriving" : silence, hasProblem ? "warn" : "", count);
}

export function showState(status) {
  lastStatus = status;
  document.body.classList.remove("stale");
  const { tone, verdict } = headline(status);
  showVerdict(tone, verdict, status.cluster_state_reason);
  update(byId("node"), status.node + (status.cluster ? ` in cluster ${status.cluster}` : ""));
  update(byId("version"), `Bindery ${status.version}, updated at ${dateTime(status.millis / 1000)} UTC`);

  update(byId("totals"),
    total("This node", status.ready ? "Ready" : "Not ready", status.ready ? "" : "bad"),
    total("Leader", status.leader || "None", status.leader ? "" : "bad"),
    total("Voters up", `${status.voters_heard} of ${status.voters}`,
      status.voters_heard < status.voters ? "bad" : ""),
    updatesTotal(status),
    total("Bindings (last count)", status.bindings_counted ? number(status.bindings) : "counting"));

  showProblems(status.problems);
}

export function showStale(error) {
  document.body.classList.add("stale");
  const age = lastStatus
    ? ` The data on this page is from ${dateTime(lastStatus.millis / 1000)} UTC and is out of date.`
    : "";
  showVerdict("unknown", `No status from ${lastStatus?.node ?? "this node"}`,
    `Retrying, because ${error.message}.${age} Another node may know the cluster's state.`);
}
