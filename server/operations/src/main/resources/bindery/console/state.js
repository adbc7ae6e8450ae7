// Shows the cluster's state at the top of the page, or that the page is out of date.

import { badge, byId, detail, element, update } from "./dom.js";
import { dateTime, number, plural } from "./format.js";
import { areSourcesKnown } from "./sources.js";

const STATES = {
  healthy: { tone: "good", verdict: "Cluster healthy" },
  degraded: { tone: "warn", verdict: "Cluster degraded" },
  unavailable: { tone: "bad", verdict: "Cluster unavailable" },
};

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

const total = (label, value, tone) =>
  element("div", "", element("dt", "", label), element("dd", tone, value));

export function showState(status) {
  lastStatus = status;
  document.body.classList.remove("stale");
  const { tone, verdict } = headline(status);
  showVerdict(tone, verdict, status.cluster_state_reason);
  update(byId("node"), status.node + (status.cluster ? ` in cluster ${status.cluster}` : ""));
  update(byId("version"), `Bindery ${status.version}, updated at ${dateTime(status.millis / 1000)} UTC`);

  const affected = new Set(status.problems.flatMap((problem) => problem.sources));
  const sourcesOk = status.sources.filter((source) => source.fed && !affected.has(source.name)).length;
  update(byId("totals"),
    total("This node", status.ready ? "Ready" : "Not ready", status.ready ? "" : "bad"),
    total("Voters up", `${status.voters_heard} of ${status.voters}`,
      status.voters_heard < status.voters ? "bad" : ""),
    areSourcesKnown(status)
      ? total("Sources OK", `${sourcesOk} of ${status.sources.length}`, sourcesOk < status.sources.length ? "warn" : "")
      : total("Sources", "Unknown", "warn"),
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
