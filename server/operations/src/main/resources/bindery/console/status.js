// The entry point: polls the node's status and passes it to each section.

import { showAnswers } from "./answers.js";
import { showChecks } from "./checks.js";
import { showEvents } from "./events.js";
import { showLinks } from "./links.js";
import { showMembers } from "./members.js";
import { showPlots } from "./plots.js";
import { showRelays } from "./relays.js";
import { showSearchAccess } from "./search.js";
import { showSources } from "./sources.js";
import { showStale, showState } from "./state.js";

const INTERVAL_MILLIS = 5000;
const TIMEOUT_MILLIS = 10000;
const SECTIONS = [
  showState, showSearchAccess, showMembers, showSources, showRelays, showLinks, showAnswers,
  showPlots, showChecks, showEvents,
];

async function fetchStatus() {
  let response;
  try {
    response = await fetch("status.json", { signal: AbortSignal.timeout(TIMEOUT_MILLIS) });
  } catch (error) {
    throw new Error(error.name === "TimeoutError" ? "the request timed out" : "the connection failed");
  }
  if (!response.ok) throw new Error((await response.text()).trim());
  return response.json();
}

async function poll() {
  try {
    const status = await fetchStatus().catch(showStale);
    if (status) SECTIONS.forEach((show) => show(status));
  } finally {
    setTimeout(poll, INTERVAL_MILLIS);
  }
}

poll();
