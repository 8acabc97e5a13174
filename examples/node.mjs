// A fax that finds no idle line overflows to the next server in a ring.
//
// faxsim sends one request per line and reads one reply. It keeps each server's state and does the
// ordinary fax handling. `faxsim schema --node-format` describes every key, and the types below have
// those that the ring uses. There is one deliberate bug, which `faxsim test` finds.

import { stdin, stdout } from "node:process";
import { createInterface } from "node:readline";

const DECLARATION = {
  version: 1,
  description: "a fax that finds no idle line overflows to the next server in a ring",
  spooler: true,
  inputs: ["fax-blocked", "timer", "message", "transfer-ended"],
  state: {}, // Whatever a server remembers goes here, never into a global variable.
  settings: { "ask-again": "1 min", queue: 0 },
  // A backlog stays cheap if requests list only its oldest faxes, and count the others.
  max_faxes: { waiting: 1, rendering: 0, scheduled: 0, calling: 0, received: 0 },
  messages: ["Request", "Offer"],
  timers: ["AskAgain"],
  invariants: ["a fax is handed over only once"], // Must hold after every event.
  sometimes: ["a fax is handed over"], // Some run must get there.
  eventually: [], // Must hold once faults have ended and the system has settled.
  load_sharing: { peers: "proxy" },
};

/**
 * @typedef {{ job: number, status: string, from: number | null }} Fax
 *
 * @typedef {{ type: "fax-blocked", job: number }
 *   | { type: "timer", name: string }
 *   | { type: "message", name: string, from: number, job: number }
 *   | { type: "transfer-ended", job: number, complete: boolean }} Input
 *
 * @typedef {{ type: "send", to: number, name: string, job?: number }
 *   | { type: "set-timer", name: string, delay: string | number }
 *   | { type: "hand-over", job: number, to: number }
 *   | { type: "finish-handover" | "cancel-handover", job: number }} Output
 *
 * @typedef {object} Step
 * @property {"step"} type
 * @property {Input} input
 * @property {{ id: number, proxy: number | null }} server
 * @property {typeof DECLARATION.settings} settings
 * @property {typeof DECLARATION.state} state
 * @property {Fax[]} faxes
 * @property {{ waiting: number }} counts
 *
 * @typedef {object} PropertyQuery
 * @property {"invariant" | "sometimes" | "eventually"} type
 * @property {string} name
 * @property {{ faxes: Fax[] }[]} nodes
 */

/**
 * Returns the outputs for one input. It may also change `request.state`.
 * @param {Step} request
 * @returns {Output[]}
 */
function step(request) {
  const { input } = request;
  if (input.type === "fax-blocked" || input.type === "timer") {
    return askNext(request);
  }
  if (input.type === "transfer-ended") {
    const action = "finish-handover";
    return [{ type: action, job: input.job }, ...askNext(request)];
  }
  if (input.name === "Offer") {
    return [{ type: "hand-over", job: input.job, to: input.from }];
  }
  if (request.counts.waiting <= request.settings.queue) {
    return [{ type: "send", to: input.from, name: "Offer", job: input.job }];
  }
  return [];
}

/**
 * Asks the next server to take the oldest waiting fax that did not come from a peer.
 * @param {Step} request
 * @returns {Output[]}
 */
function askNext({ server, settings, faxes }) {
  const oldest = faxes.find((fax) => fax.status === "waiting" && fax.from === null);
  if (server.proxy === null || oldest === undefined) {
    return [];
  }
  return [
    { type: "send", to: server.proxy, name: "Request", job: oldest.job },
    { type: "set-timer", name: "AskAgain", delay: settings["ask-again"] },
  ];
}

/**
 * Tests the declared property `name` on all servers.
 * @param {PropertyQuery} query
 */
function checkProperty({ name, nodes }) {
  const moving = nodes.flatMap((node) => node.faxes).filter((fax) => fax.status === "handing-over");
  if (name === "a fax is handed over") {
    return { reached: moving.length > 0 };
  }
  if (name === "a fax is handed over only once") {
    const again = moving.filter((fax) => fax.from !== null);
    return { violations: again.map((fax) => `job ${fax.job} is handed over a second time`) };
  }
  throw new Error(`no code tests the property "${name}"`);
}

/** @param {Step | PropertyQuery | { type: "hello" }} request */
function reply(request) {
  if (request.type === "step") {
    return { outputs: step(request), state: request.state };
  }
  return request.type === "hello" ? DECLARATION : checkProperty(request);
}

for await (const line of createInterface({ input: stdin })) {
  const request = JSON.parse(line);
  stdout.write(`${JSON.stringify({ id: request.id, ...reply(request) })}\n`);
}
