// Polls the router's state and draws it.

import { drawActivity } from "./activity.js";
import { age, byId, clock, compact, drawTable, duration, html, size, styled, svg, whole } from "./elements.js";

const POLL_MILLIS = 2000;
const TIMEOUT_MILLIS = 15000;
const SLOTS = 16384;
const GROUPS_SHOWN_MAX = 200;
const SYNC_SLOW_MILLIS = 40;
const PLOT = { left: 56, right: 432, top: 10, bottom: 168 };

const colour = (group) => `oklch(68% 0.13 ${(110 + group * 137.5) % 360})`;

const hostOf = (node) => node.address.replace(/:\d+$/, "");

// Returns each node's host by the node's ID. A name is shortened to its first label, such as a pod's
// name, unless that is ambiguous.
function shortHosts(nodes) {
  const firstLabel = (node) => (/^[\d.]+$|^\[/.test(hostOf(node)) ? hostOf(node) : hostOf(node).split(".")[0]);
  const distinct = (name) => new Set(nodes.map(name)).size;
  const name = distinct(firstLabel) === distinct(hostOf) ? firstLabel : hostOf;
  return new Map(nodes.map((node) => [node.id, name(node)]));
}

// Returns a function that adds the host to each node in a text, because node1 may be the pod that
// ends in 0. It adds none that the text has, or that all nodes share.
function hostNamer(nodes) {
  const hosts = shortHosts(nodes);
  const differ = new Set(hosts.values()).size > 1;
  return (text) =>
    text.replace(/\bnode(\d+)\b/g, (name, id) => {
      const host = hosts.get(Number(id));
      return differ && host && !text.includes(host) ? `${name} (${host})` : name;
    });
}

// Builds the table cells for a node's resources. A figure is missing if the node does not answer,
// or runs a release that does not report it.
function resourceCells({ memoryUsed, memoryLimit, diskFree, diskSize, syncMillis, version }) {
  const cell = (figure, text) => (figure === undefined ? styled("muted", "missing") : text());
  return [
    cell(memoryUsed, () => size(memoryUsed)),
    cell(memoryLimit, () => (memoryLimit ? `${size(memoryLimit)} (${Math.round((100 * memoryUsed) / memoryLimit)}% used)` : "none")),
    cell(diskFree, () => `${size(diskFree)} of ${size(diskSize)}`),
    cell(syncMillis, () => styled(syncMillis >= SYNC_SLOW_MILLIS ? "degraded" : "", syncMillis ? duration(1000 * syncMillis) : "< 1 ms")),
    cell(version, () => version.replace(/\+\d+$/, "")),
  ];
}

const hasTiering = (nodes) => nodes.some((node) => node.coldBytes !== undefined);

// Builds the table cells that show where a node keeps its data, in a cluster with tiered nodes.
function tieringCells({ memoryUsed, memoryMax, hotBytes, coldBytes, takesColdValues }) {
  if (memoryUsed === undefined) return [styled("muted", "missing"), styled("muted", "missing")];
  if (coldBytes === undefined) return [size(memoryUsed), "off"];
  return [`${size(hotBytes)} of ${size(memoryMax)}`, takesColdValues ? size(coldBytes) : styled("degraded", `${size(coldBytes)}, disk full`)];
}

function drawNodes({ nodes, groups }) {
  const tiered = hasTiering(nodes);
  const hosts = shortHosts(nodes);
  const rows = nodes.map((node) => {
    const replicas = groups.flatMap((group) => group.replicas.filter((replica) => replica.node === node.id));
    const lags = replicas.map((replica) => replica.lag).filter((lag) => lag !== undefined);
    const leaving = node.leaving ? ", leaving" : "";
    return [
      `node${node.id}`,
      node.phase
        ? styled("suspect", `${node.phase.replace("-", " ")}, ${node.progress}%${leaving}`)
        : styled(node.state, node.state + leaving),
      html("span", { title: node.address }, node.address.replace(hostOf(node), hosts.get(node.id))),
      node.zone || "–",
      replicas.length,
      groups.filter((group) => group.leader === node.id).length,
      lags.length ? whole(Math.max(...lags)) : "–",
      ...resourceCells(node).toSpliced(2, 0, ...(tiered ? tieringCells(node) : [])),
    ];
  });
  const memory = tiered ? ["Data", "Limit", "In memory", "Cold"] : ["Memory", "Limit"];
  drawTable("nodes", ["Node", "State", "Address", "Zone", "Replicas", "Leads", "Lag (entries)", ...memory, "Disk free", "WAL sync", "Version"], rows);
}

function groupRow(group, moves) {
  const swatch = styled("swatch", "");
  swatch.style.background = group.id ? colour(group.id) : "var(--line)";
  const arriving = moves.filter(([, , to]) => to === group.id).length;
  const leaving = moves.filter(([, from]) => from === group.id).length;
  const followers = group.replicas
    .filter((replica) => replica.node !== group.leader)
    .map(({ node, lag }) => (lag === undefined ? styled("down", `node${node} (silent)`) : styled("", `node${node} (${whole(lag)})`)));
  const contents = group.keys === undefined ? [styled("muted", "missing"), styled("muted", "missing")] : [whole(group.keys), size(group.bytes)];
  return [
    [swatch, styled("", group.id || "0 (meta)")],
    group.leader ? `node${group.leader}` : styled("down", "none"),
    followers,
    ...(group.id ? [whole(group.slots), arriving || leaving ? `+${arriving} −${leaving}` : "–", ...contents] : ["", "", "", ""]),
  ];
}

function drawGroups({ nodes, groups, moves }) {
  const harm = (group) => (group.leader ? 0 : 100) + group.replicas.filter((replica) => replica.lag === undefined).length;
  const shown = groups.toSorted((a, b) => harm(b) - harm(a)).slice(0, GROUPS_SHOWN_MAX);
  byId("groups-note").textContent = shown.length < groups.length ? `${shown.length} of ${groups.length}, worst first` : "";
  drawTable("groups", ["Group", "Leader", "Followers (lag)", "Slots", "Moving", "Keys", hasTiering(nodes) ? "Data" : "Memory"], shown.map((group) => groupRow(group, moves)));
}

// Draws an arc in two halves, because an arc whose ends coincide is not drawn.
function arc(radius, first, end) {
  const point = (slot) => [Math.sin, (angle) => -Math.cos(angle)].map((f) => (radius * f((2 * Math.PI * slot) / SLOTS)).toFixed(2));
  return `M${point(first)}` + [(first + end) / 2, end].map((slot) => `A${radius},${radius} 0 0 1 ${point(slot)}`).join("");
}

function drawRing({ ring, groups, moves }) {
  const paths = new Map();
  ring.forEach(([first, group], i) => paths.set(group, (paths.get(group) ?? "") + arc(84, first, ring[i + 1]?.[0] ?? SLOTS)));
  const served = new Set(groups.filter((group) => group.leader).map((group) => group.id));
  const slots = groups.reduce((sum, group) => sum + (group.leader ? group.slots : 0), 0);
  byId("ring").replaceChildren(
    ...[...paths].map(([group, d]) => svg("path", { d, stroke: colour(group), opacity: served.has(group) ? 1 : 0.2 }, svg("title", {}, `Group ${group}`))),
    svg("path", { class: "moving", d: moves.map(([slot]) => arc(104, slot - 12, slot + 12)).join("") }),
    svg("text", { class: "total", y: 2 }, `${Math.floor((100 * slots) / SLOTS)}%`),
    svg("text", { y: 20 }, "of slots served"),
  );
  byId("moves").textContent = moves.length ? `Slots moving: ${whole(moves.length)}` : "No slots are moving";
}

// An axis has its ticks, and maps a value to a height from 0 to 1.
function linearAxis(values) {
  const most = Math.max(1, ...values);
  const power = 10 ** Math.floor(Math.log10(most));
  const top = power * [2, 4, 10].find((step) => step * power >= most);
  return { ticks: [0, top / 2, top], height: (value) => value / top };
}

// Logarithmic, so that one slow moment does not flatten the rest of the hour.
function logAxis(values) {
  const exponents = (values.length ? values : [100]).map((value) => Math.log10(Math.max(1, value)));
  const low = Math.floor(Math.min(...exponents));
  const decades = Math.floor(Math.max(...exponents)) + 1 - low;
  const ticks = Array.from({ length: decades + 1 }, (_, i) => 10 ** (low + i));
  return { ticks, height: (value) => (Math.log10(Math.max(1, value)) - low) / decades };
}

function drawChart(id, { traffic, time }, axisOf, format, series) {
  const age = traffic.length ? time - traffic[0][0] : 0;
  const minutes = Math.min(60, Math.floor(age / 60000) + 1);
  const rows = traffic.filter(([at]) => time - at <= minutes * 60000);
  const axis = axisOf(rows.flatMap((row) => series.map(({ column }) => row[column])).filter((value) => value !== null));
  const x = (at) => (PLOT.right - ((time - at) / (minutes * 60000)) * (PLOT.right - PLOT.left)).toFixed(1);
  const y = (value) => PLOT.bottom - axis.height(value) * (PLOT.bottom - PLOT.top);
  const line = (column) =>
    rows.map((row, i) => (row[column] === null ? "" : `${(rows[i - 1]?.[column] ?? null) === null ? "M" : "L"}${x(row[0])},${y(row[column]).toFixed(1)}h0`)).join("");
  byId(id).replaceChildren(
    ...axis.ticks.flatMap((value) => [
      svg("line", { class: "grid", x1: PLOT.left, x2: PLOT.right, y1: y(value), y2: y(value) }),
      svg("text", { x: PLOT.left - 6, y: y(value) + 4, "text-anchor": "end" }, value ? format(value) : "0"),
    ]),
    svg("text", { x: PLOT.left, y: 185 }, `${minutes} min ago`),
    svg("text", { x: PLOT.right, y: 185, "text-anchor": "end" }, "now"),
    ...series.toReversed().map(({ column, style }) => svg("path", { class: `plot ${style}`, d: line(column) })),
  );
  const latest = (column) => ((rows.at(-1)?.[column] ?? null) === null ? "–" : format(rows.at(-1)[column]));
  byId(`${id}-legend`).replaceChildren(...series.map(({ name, column, style }) => styled(style, `${name} ${latest(column)}`)));
}

function drawHealth(level, sentence) {
  const health = byId("health");
  health.className = level;
  if (health.textContent !== sentence) {
    health.textContent = sentence; // only on a change: screen readers announce each assignment
  }
}

function drawProblems({ problems }, withHosts) {
  byId("problems").hidden = !problems.length;
  byId("problems").replaceChildren(
    ...problems.map(({ name, severity, text, runbook }) =>
      html("li", {}, html("strong", { class: severity }, `${severity} ${name}`), styled("", withHosts(text)), html("small", {}, "runbook ", html("code", {}, runbook))),
    ),
  );
}

function drawArchive({ archive }) {
  const line = byId("archive");
  line.hidden = !archive?.archive_enabled;
  if (line.hidden) {
    return;
  }
  const { archive_state: state, archive_lag_seconds: lag, archive_gaps: gaps, archive_store_errors: errors, archive_last_error: error } = archive;
  line.className = state === "behind" ? "down" : state === "starting" || error ? "degraded" : "ok";
  const facts = [`lag ${compact(lag)} s`, `gaps ${whole(gaps)}`, `store errors ${whole(errors)}`, error];
  line.replaceChildren(html("strong", {}, `Archive ${state}`), ...facts.filter(Boolean).map((fact) => ` · ${fact}`));
}

// A running archive is a continuous backup, so the header must not say that there is none.
function backupText({ archive, lastBackup, time }) {
  const backup = lastBackup && `last backup ${age((time - lastBackup) / 1000)} ago`;
  const hasPoint = ["running", "behind"].includes(archive?.archive_state);
  const archived = archive?.archive_enabled && (hasPoint ? `archived until ${age(archive.archive_lag_seconds)} ago` : `archive ${archive.archive_state}`);
  return [archived, backup].filter(Boolean).join(" · ") || "no backup known";
}

function draw(user, received) {
  const state = { nodes: [], groups: [], ring: [], moves: [], placement: { warnings: [], reasons: [], decisions: [] }, cluster: "unknown", ...received };
  const withHosts = hostNamer(state.nodes);
  byId("context").textContent = `cluster ${state.cluster} · ${backupText(state)} · user ${user} · updated ${clock(state.time)}`;
  drawHealth(state.level, withHosts(state.health));
  drawProblems(state, withHosts);
  drawArchive(state);
  drawActivity(state);
  drawRing(state);
  drawNodes(state);
  drawGroups(state);
  drawChart("rate", state, linearAxis, compact, [{ name: "commands", column: 1, style: "series" }, { name: "errors", column: 2, style: "down" }]);
  drawChart("latency", state, logAxis, duration, [{ name: "p50", column: 3, style: "series" }, { name: "p99", column: 4, style: "degraded" }]);
  byId("events").replaceChildren(...state.events.map(({ time, text }) => html("li", {}, html("time", {}, clock(time)), withHosts(text))));
  const { warnings, reasons = [], decisions } = state.placement;
  byId("placement").replaceChildren(...warnings.map((text) => html("li", {}, html("strong", {}, withHosts(text)))), ...[...reasons, ...decisions].map((text) => html("li", {}, withHosts(text))));
}

// Fetches the state. The URL is not relative to the document's URL, which may contain a password,
// because fetch refuses such URLs.
async function load() {
  try {
    const url = new URL("console/state", location.origin + location.pathname);
    return await (await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MILLIS) })).json();
  } catch {
    return { error: "This router does not answer; the page shows its last state and keeps trying." };
  }
}

async function poll() {
  try {
    const { user, state, error } = await load();
    document.querySelector("main").classList.toggle("stale", !state);
    if (state) {
      draw(user, state);
    } else {
      drawHealth("down", error);
    }
  } finally {
    setTimeout(poll, POLL_MILLIS);
  }
}

poll();
