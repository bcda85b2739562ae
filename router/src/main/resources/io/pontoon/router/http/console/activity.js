// Draws the slow commands, hot keys and clients of the whole cluster.

import { age, byId, drawTable, duration, html, size, styled, whole } from "./elements.js";

const PARTS = ["queue", "lock", "replication", "execution", "retries"];
const RECENT_SECONDS = 60;
const HOT_SHARE = 0.2;
const HOT_RATE = 100;
const UNREAD_SECONDS = 2;
const SCRIPT_CHARACTERS = 20;
const NAME_CHARACTERS = 60;

const sum = (numbers) => numbers.reduce((total, each) => total + each, 0);
const percent = (share) => `${Math.round(100 * share)}%`;
const code = (text, title = text) => html("code", { class: "cut", title }, text);
const quoted = (word) => (/^[^\s"]+$/.test(word) ? word : `"${word.replaceAll('"', '\\"')}"`);
const shortened = (text, length) => (text.length > length ? `${text.slice(0, length)}…` : text);

// A script's body is shortened, so that the keys after it stay visible.
function commandCell(words) {
  const shown = /^eval(_ro)?$/i.test(words[0]) && words.length > 1 ? words.with(1, shortened(words[1], SCRIPT_CHARACTERS)) : words;
  return code(shown.map(quoted).join(" "), words.map(quoted).join(" "));
}

// Returns a router's label, normally its address. A router of an older release that listens on all
// addresses announces no host, so its name is shown instead.
const label = ({ router, address }) => (router.startsWith("node") || /^(0\.0\.0\.0:|\[?::\]?:|$)/.test(address) ? router : address);

// Draws one view, and returns its hint, if any. `describe` supplies the table's headings and rows,
// a summary sentence, and the optional hint.
function drawView(id, view, describe) {
  const { unavailable, missing = [], answered = [] } = view;
  const routers = new Map(answered.map((each) => [each.router, label(each)]));
  const { headings, rows, summary, hint } = answered.length ? describe(view, routers) : { rows: [], summary: unavailable ?? "" };
  drawTable(id, rows.length ? headings : [], rows);
  byId(`${id}-summary`).replaceChildren(summary, " ", styled("largest", hint ?? ""));
  const gaps = [...Map.groupBy(missing, (each) => each.reason)].map(([reason, all]) => `${all.map(label).join(", ")} (${reason})`);
  byId(`${id}-missing`).textContent = gaps.length ? `Missing: ${gaps.join("; ")}` : "";
  return hint;
}

const timeIn = (part, entries) => sum(entries.map((entry) => entry[`${part}-us`] ?? 0));

// The part of an entry that took longest; undefined if no part was measured.
const largestPart = (entry) => PARTS.filter((part) => entry[`${part}-us`]).toSorted((a, b) => timeIn(b, [entry]) - timeIn(a, [entry]))[0];

function partCells(entry, marked) {
  return PARTS.map((part) => {
    const micros = entry[`${part}-us`];
    return styled(part === marked ? "largest" : "muted", micros === undefined ? "missing" : micros ? duration(micros) : "0");
  });
}

function describeSlow({ entries }, routers, now, summarize, markedPart) {
  const isRecent = (entry) => now - entry.time <= RECENT_SECONDS;
  const recent = entries.filter(isRecent);
  return {
    headings: ["Age", "Command", "Reply", "Queue", "Lock", "Replication", "Execution", "Retries", "Group", "Node", "Client", "Router"],
    rows: entries.map((entry) => [
      styled(isRecent(entry) ? "" : "muted", age(now - entry.time)),
      commandCell(entry.command),
      entry["reply-us"] === undefined ? "–" : duration(entry["reply-us"]),
      ...partCells(entry, markedPart(entry)),
      entry.group ?? "–",
      entry.node ? `node${entry.node}` : "–",
      code(entry["client-name"] || entry["client-address"]),
      routers.get(entry.router),
    ]),
    summary: recent.length ? summarize(recent) : "None in the last minute.",
  };
}

function summarizeExecutions(recent) {
  const byName = [...Map.groupBy(recent, (entry) => entry.command[0].toUpperCase())];
  const [name, entries] = byName.toSorted(([, a], [, b]) => timeIn("execution", b) - timeIn("execution", a))[0];
  return `Of those listed from the last minute, ${name} took the most: ${duration(timeIn("execution", entries))} in ${entries.length} of ${recent.length} entries.`;
}

// Summarizes where slow replies spent their time. For each component of the time, it counts the
// entries in which that component was the largest. Adding up the times instead would let one long
// script outweigh all the commands that it has delayed.
function summarizeReplies(recent) {
  const byPart = [...Map.groupBy(recent, (entry) => largestPart(entry) ?? "not measured")].toSorted(([, a], [, b]) => b.length - a.length);
  return `The largest part of those listed from the last minute: ${byPart.map(([part, all]) => `${part} in ${all.length}`).join(", ")}.`;
}

function describeKeys({ entries, answered }) {
  const all = sum(answered.map((each) => each.total));
  const rate = (entry) => entry["commands-per-second"];
  const share = (entry) => rate(entry) / Math.max(rate(entry), all);
  const isHot = (entry) => share(entry) >= HOT_SHARE && rate(entry) >= HOT_RATE;
  return {
    headings: ["Key", "Commands/s", "Share", "Writes/s", "DB", "Group"],
    rows: entries.map((entry) => [
      code(quoted(entry.key)),
      whole(rate(entry)),
      styled(isHot(entry) ? "largest" : "", percent(share(entry))),
      whole(entry["writes-per-second"]),
      entry.db,
      entry.group ?? "–",
    ]),
    summary: `Commands with keys a second: ${whole(all)}.`,
    hint: entries.some(isHot) ? `One key gets ${percent(share(entries[0]))} of the commands: ${quoted(shortened(entries[0].key, NAME_CHARACTERS))}.` : undefined,
  };
}

function describeClients({ entries, answered }, routers) {
  const clients = entries.map((entry) => ({
    ...Object.fromEntries(entry["client-info"].split(" ").map((field) => field.split(/=(.*)/, 2))),
    router: routers.get(entry.router),
  }));
  const isStuck = (client) => Number(client["omem-age"]) >= UNREAD_SECONDS;
  const unread = (client) => (isStuck(client) ? styled("largest", `${size(Number(client.omem))} for ${age(Number(client["omem-age"]))}`) : size(Number(client.omem)));
  const stuck = clients.filter(isStuck).map((client) => shortened(client.name || client.addr, NAME_CHARACTERS));
  return {
    headings: ["Client", "Unread", "Memory", "Commands", "Last command", "User", "Address", "ID", "Router"],
    rows: clients.map((client) => [
      code(client.name || client["lib-name"] || "–"),
      unread(client),
      size(Number(client["tot-mem"])),
      whole(Number(client["tot-cmds"])),
      client.cmd,
      code(client.user),
      client.addr,
      client.id,
      client.router,
    ]),
    summary: `${whole(sum(answered.map((each) => each.total)))} connected.`,
    hint: stuck.length ? `${stuck.length === 1 ? "A client does not read its replies" : `${stuck.length} clients do not read their replies, such as`}: ${stuck[0]}.` : undefined,
  };
}

export function drawActivity({ activity, time }) {
  drawView("slowlog", activity.slowlog, (view, routers) => describeSlow(view, routers, time / 1000, summarizeExecutions, () => "execution"));
  drawView("slowreplies", activity.slowreplies, (view, routers) => describeSlow(view, routers, time / 1000, summarizeReplies, largestPart));
  const hints = [drawView("hotkeys", activity.hotkeys, describeKeys), drawView("clients", activity.clients, describeClients)].filter(Boolean);
  byId("hints").hidden = !hints.length;
  const runbook = html("small", {}, "runbook ", html("code", {}, "ops/docs/runbooks/Slow.md"));
  byId("hints").replaceChildren(...hints.flatMap((hint) => [html("a", { href: "#pair" }, hint), runbook]));
}
