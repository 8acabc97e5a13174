// Decodes the runs of a page, and finds their state at a moment. Times are milliseconds since the start of
// a run. script_data.rs describes the data.

/**
 * @typedef {object} Impairment
 * @property {number} from
 * @property {number} until
 * @property {string} owner
 * @property {string} label
 * @property {'server' | 'lan' | 'other'} scope
 * @property {boolean} isOutage
 * @property {boolean} stopsCalls
 *
 * @typedef {{kind: 'server' | 'client' | 'remote', name: string}} Endpoint
 * @typedef {{start: number, end: number, from: Endpoint, to: Endpoint, viaPstn: boolean, isDocument: boolean, label: string}} Message
 *
 * @typedef {{name: string, lan: number, capacity: string, lowFrom: number}} ServerFacts
 * @typedef {ServerFacts & {waiting: string, atClients: string, atCallers: string, disk: string, lines: string[]}} ServerData
 * @typedef {ServerFacts & {waiting: Track, atClients: Track, atCallers: Track, disk: Track, lines: Track[]}} Server
 * @typedef {{name: string, channels: number}} TrunkFacts
 *
 * @typedef {object} RunFacts
 * @property {string} name
 * @property {number | null} start
 * @property {number} end
 * @property {string[]} lans
 * @property {[string, number[]][]} bridges
 * @property {number | null} followed
 * @property {Impairment[]} impairments
 * @property {Message[]} messages
 * @property {[number, string][]} captions
 *
 * @typedef {RunFacts & {servers: ServerData[], trunks: (TrunkFacts & {busy: string})[]}} RunData
 * @typedef {RunFacts & {servers: Server[], trunks: (TrunkFacts & {busy: Track})[], atClients: Track, atCallers: Track, backlog: Track}} Run
 *
 * @typedef {'idle' | 'own' | 'peer' | 'incoming' | 'handover' | 'overhead' | 'down'} LineKind
 * @typedef {{kind: LineKind, line: number, fax: number, home: number}} LineState
 *
 * @typedef {object} ServerState
 * @property {number} waiting
 * @property {number} atClients
 * @property {number} atCallers
 * @property {number} percentUsed
 * @property {boolean} isLow
 * @property {LineState[]} lines
 * @property {Impairment[]} impairments
 *
 * @typedef {{servers: ServerState[], trunks: (TrunkFacts & {busy: number})[], impairments: Impairment[]}} SiteState
 */

const DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** @type {LineKind[]} */
const LINE_KINDS = ['idle', 'own', 'incoming', 'handover', 'overhead', 'down'];

/** Values that change over time. Each row starts with the time from which it holds. */
class Track {
  /** @param {number[][]} rows */
  constructor(rows) {
    this.rows = rows;
  }

  /**
   * @param {string} text
   * @param {number} columns
   */
  static decode(text, columns) {
    const rows = [];
    const row = Array.from({ length: columns }, () => 0);
    let column = 0;
    let bits = 0;
    let weight = 1;
    for (const character of text) {
      const digit = DIGITS.indexOf(character);
      bits += (digit % 32) * weight;
      weight *= 32;
      if (digit >= 32) continue;
      row[column] += bits % 2 === 0 ? bits / 2 : (1 - bits) / 2;
      bits = 0;
      weight = 1;
      column = (column + 1) % columns;
      if (column === 0) rows.push([...row]);
    }
    return new Track(rows);
  }

  /**
   * Adds up `tracks`, each multiplied by its entry in `signs`.
   * @param {Track[]} tracks
   * @param {number[]} signs
   */
  static sum(tracks, signs = []) {
    const changes = [];
    for (const [index, track] of tracks.entries()) {
      let previous = 0;
      for (const [time, value] of track.rows) {
        changes.push({ time, amount: (value - previous) * (signs[index] ?? 1) });
        previous = value;
      }
    }
    changes.sort((first, second) => first.time - second.time);
    /** @type {number[][]} */
    const rows = [];
    let total = 0;
    for (const { time, amount } of changes) {
      total += amount;
      if (rows.at(-1)?.[0] === time) rows.pop();
      rows.push([time, total]);
    }
    return new Track(rows);
  }

  /**
   * Returns the row that holds at `time`. All values are 0 before the first row.
   * @param {number} time
   */
  rowAt(time) {
    let low = 0;
    let high = this.rows.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.rows[middle][0] <= time) low = middle + 1;
      else high = middle;
    }
    return this.rows[low - 1] ?? [0, 0, 0, 0];
  }

  /**
   * Returns the periods between `from` and `until` in which the first value is constant.
   * @param {number} from
   * @param {number} until
   */
  periods(from, until) {
    const periods = [];
    let current = { from, until, value: this.rowAt(from)[1] };
    for (const [time, value] of this.rows) {
      if (time <= from || time >= until || value === current.value) continue;
      periods.push({ ...current, until: time });
      current = { from: time, until, value };
    }
    return [...periods, current];
  }

  /** Returns the largest value from `from` on. */
  peak(from = 0) {
    return this.periods(from, Infinity).reduce((peak, period) => Math.max(peak, period.value), 0);
  }
}

/**
 * @param {RunData} data
 * @returns {Run}
 */
function decodeRun(data) {
  const servers = data.servers.map(server => ({
    ...server,
    waiting: Track.decode(server.waiting, 2),
    atClients: Track.decode(server.atClients, 2),
    atCallers: Track.decode(server.atCallers, 2),
    disk: Track.decode(server.disk, 2),
    lines: server.lines.map(line => Track.decode(line, 4)),
  }));
  const trunks = data.trunks.map(trunk => ({ ...trunk, busy: Track.decode(trunk.busy, 2) }));
  const atClients = Track.sum(servers.map(server => server.atClients));
  const atCallers = Track.sum(servers.map(server => server.atCallers));
  const backlog = Track.sum([atClients, atCallers, ...servers.map(server => server.waiting)]);
  return { ...data, servers, trunks, atClients, atCallers, backlog };
}

/**
 * @param {Run} run
 * @param {number} time
 * @returns {SiteState}
 */
function stateAt(run, time) {
  const impairments = run.impairments.filter(period => period.from <= time && time < period.until);
  const servers = [];
  for (const [index, server] of run.servers.entries()) {
    const lines = [];
    for (const [line, track] of server.lines.entries()) {
      const [, code, fax, home] = track.rowAt(time);
      const kind = LINE_KINDS[code] === 'own' && home !== index ? 'peer' : LINE_KINDS[code];
      lines.push({ kind, line, fax, home });
    }
    const disk = server.disk.rowAt(time)[1];
    servers.push({
      waiting: server.waiting.rowAt(time)[1],
      atClients: server.atClients.rowAt(time)[1],
      atCallers: server.atCallers.rowAt(time)[1],
      percentUsed: Math.floor(disk / 2),
      isLow: disk % 2 === 1,
      lines,
      impairments: impairments.filter(period => period.scope === 'server' && period.owner === server.name),
    });
  }
  const trunks = run.trunks.map(trunk => ({ ...trunk, busy: trunk.busy.rowAt(time)[1] }));
  return { servers, trunks, impairments };
}

/**
 * Counts the lines of one `kind`. Those of a server that can make no calls are not idle.
 * @param {SiteState} state
 * @param {LineKind} kind
 */
function countLines(state, kind) {
  let count = 0;
  for (const server of state.servers) {
    if (kind === 'idle' && server.impairments.some(period => period.stopsCalls)) continue;
    count += server.lines.filter(line => line.kind === kind).length;
  }
  return count;
}

/**
 * Returns the moment at which the backlogs of two runs differ most, or at which that of one run is largest.
 * Among equal moments, it prefers one with many lines at work for peers.
 * @param {Run[]} runs
 * @param {[number, number]} period The times between which it looks.
 */
function mostTellingMoment(runs, [from, latest]) {
  const MIN_DURATION = 1000;
  const MAX_CANDIDATES = 200;
  const until = Math.min(latest, ...runs.map(run => run.end));
  const gaps = Track.sum(runs.map(run => run.backlog), [1, -1]).periods(from, until);
  const lasting = gaps.filter(period => period.until - period.from >= MIN_DURATION);
  const largest = lasting.reduce((gap, period) => Math.max(gap, Math.abs(period.value)), 0);
  let best = { time: from, helpers: -1 };
  for (const period of lasting.filter(gap => Math.abs(gap.value) === largest).slice(0, MAX_CANDIDATES)) {
    const time = Math.round((period.from + period.until) / 2);
    const helpers = runs.reduce((sum, run) => sum + countLines(stateAt(run, time), 'peer'), 0);
    if (helpers > best.helpers) best = { time, helpers };
  }
  return best.time;
}

