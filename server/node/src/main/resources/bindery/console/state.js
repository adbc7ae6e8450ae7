// Shows the cluster's state at the top of the page, or that the page is out of date.

import { badge, byId, element, link, update } from "./dom.js";
import { dateTime, number, plural } from "./format.js";
import { areSourcesKnown, isSourceOk } from "./sources.js";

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

// A healthy cluster still misses new leases if a source is down, behind or misconfigured, so the banner must not be green.
function headline(status) {
  const state = STATES[status.cluster_state];
  const down = status.sources.filter((source) => source.disconnected || source.silent).length;
  const count = (...names) => status.sources.filter((source) => names.some((name) => source.warnings.includes(name))).length;
  const problem = [
    ["no updates from", down],
    ["late updates from", count("behind")],
    ["incomplete data from", count("server-check", "unconfirmed", "fight")],
  ].find(([, sources]) => sources > 0);
  if (state !== STATES.healthy || !problem) return state;
  return { tone: "warn", verdict: `${state.verdict}, but ${problem[0]} ${plural(problem[1], "source")}` };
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

  const sourcesOk = status.sources.filter(isSourceOk).length;
  update(byId("totals"),
    total("This node", status.ready ? "Ready" : "Not ready", status.ready ? "" : "bad"),
    total("Voters up", `${status.voters_heard} of ${status.voters}`,
      status.voters_heard < status.voters ? "bad" : ""),
    areSourcesKnown(status)
      ? total("Sources OK", `${sourcesOk} of ${status.sources.length}`, sourcesOk < status.sources.length ? "warn" : "")
      : total("Sources", "Unknown", "warn"),
    total("Bindings (last count)", status.bindings_counted ? number(status.bindings) : "counting"));

  const problems = status.checks.filter((check) => check.verdict !== "ok");
  update(byId("problems"), ...problems.map((check) => element("li", "",
    badge(check.verdict === "failed" ? "bad" : "warn", check.name),
    element("span", "excerpt", check.text), link("#checks", "Details"))));
}

export function showStale(error) {
  document.body.classList.add("stale");
  const age = lastStatus
    ? ` The data on this page is from ${dateTime(lastStatus.millis / 1000)} UTC and is out of date.`
    : "";
  showVerdict("unknown", `No status from ${lastStatus?.node ?? "this node"}`,
    `Retrying, because ${error.message}.${age} Another node may know the cluster's state.`);
}
