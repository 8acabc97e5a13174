// Places the servers of a site in rows, LAN by LAN. Each row has the PSTN above it and its LANs below.
// A card is the box of a server, and a sheet is one layer of a pile of waiting faxes.

/**
 * @typedef {{lan: number, left: number, right: number, y: number}} LanSegment
 * @typedef {{name: string, left: number, right: number, y: number}} BridgeLink
 * @typedef {{faxesPerSheet: number, serverSheets: number, outsideSheets: number}} PileScale
 *
 * @typedef {object} SiteLayout
 * @property {number} width
 * @property {number} height
 * @property {boolean} isNarrow
 * @property {number} padding The space between the edge of a card and its content.
 * @property {number} slotsHeight
 * @property {number} sheetPitch
 * @property {number} arcHeight The space between a row and its PSTN line.
 * @property {number} faxesPerSheet
 * @property {Box[]} cards
 * @property {string[]} cardNames
 * @property {number[]} pstnLines
 * @property {LanSegment[]} lanSegments
 * @property {BridgeLink[]} bridgeLinks
 * @property {number} outsideFloor The bottom of the piles at clients and callers.
 * @property {number} messagesTop
 */

const SHEETS_PER_STACK = 10;
const MIN_WIDE_CARD = 104;
const MIN_NARROW_CARD = 30;
const MAX_CARD = 280;
/** A site of up to this many servers has wide cards, even if they need several rows. */
const MAX_WRAPPED_WIDE_CARDS = 6;
const BRIDGE_WIDTH = 76;
const MESSAGE_LANES = 3;
const LANE_HEIGHT = 24;

/**
 * @param {Run} run
 * @param {number} width
 */
function hasNarrowCards(run, width) {
  const count = run.servers.length;
  return count > MAX_WRAPPED_WIDE_CARDS && count * (MIN_WIDE_CARD + 8) > width;
}

/** @param {boolean} isNarrow */
function stacksPerCard(isNarrow) {
  return isNarrow ? 1 : 6;
}

/**
 * Returns the scale of all piles of `runs`, and the height in sheets that they need.
 * @param {Run[]} runs
 * @param {number} width
 * @returns {PileScale}
 */
function choosePileScale(runs, width) {
  let serverPeak = 1;
  let outsidePeak = 1;
  let needed = 1;
  for (const run of runs) {
    const atServers = Math.max(...run.servers.map(server => server.waiting.peak()));
    const outside = Math.max(run.atClients.peak(), run.atCallers.peak());
    serverPeak = Math.max(serverPeak, atServers);
    outsidePeak = Math.max(outsidePeak, outside);
    const stacks = Math.max(atServers / stacksPerCard(hasNarrowCards(run, width)), outside / stacksPerCard(false));
    needed = Math.max(needed, stacks / SHEETS_PER_STACK);
  }
  const magnitude = 10 ** Math.floor(Math.log10(needed));
  const faxesPerSheet = magnitude * ([1, 2, 5].find(step => step * magnitude >= needed) ?? 10);
  return {
    faxesPerSheet,
    serverSheets: Math.min(SHEETS_PER_STACK, Math.ceil(serverPeak / faxesPerSheet)),
    outsideSheets: Math.min(SHEETS_PER_STACK, Math.ceil(outsidePeak / faxesPerSheet)),
  };
}

/**
 * Divides the servers into rows. A row is a list of groups, and a group has servers of one LAN.
 * @param {Run} run
 * @param {{width: number, pitch: number, groupGap: number}} room `pitch` is the least width of a card and its gap.
 */
function arrangeRows(run, { width, pitch, groupGap }) {
  /** @type {{lan: number, servers: number[]}[][]} */
  const rows = [];
  const maxColumns = Math.max(1, Math.floor(width / pitch));
  let remaining = 0;
  for (const lan of run.lans.keys()) {
    const servers = [...run.servers.keys()].filter(index => run.servers[index].lan === lan);
    const columns = Math.ceil(servers.length / Math.ceil(servers.length / maxColumns));
    while (servers.length > 0) {
      const group = { lan, servers: servers.splice(0, columns) };
      const groupWidth = group.servers.length * pitch;
      if (groupWidth + groupGap <= remaining && rows[rows.length - 1][0].lan !== lan) {
        rows[rows.length - 1].push(group);
        remaining -= groupWidth + groupGap;
      } else {
        rows.push([group]);
        remaining = width - groupWidth;
      }
    }
  }
  return rows;
}

/**
 * Returns the names on narrow cards: without the text that all share, such as `fax` in `fax12`.
 * @param {string[]} names
 */
function shortenNames(names) {
  const numbered = names.filter(name => /\d$/.test(name));
  const stems = new Set(numbered.map(name => name.replace(/\d+$/, '')));
  return names.map(name => name.replace(/^(.)(.*?)(\d+)$/, stems.size === 1 && !/^\d+$/.test(name) ? '$3' : '$1$3'));
}

/**
 * @param {Run} run
 * @param {number} width
 * @param {PileScale} scale
 * @returns {SiteLayout}
 */
function layOutSite(run, width, scale) {
  const isNarrow = hasNarrowCards(run, width);
  const gap = isNarrow ? 4 : width < 450 ? 8 : 14;
  const groupGap = isNarrow ? 12 : BRIDGE_WIDTH;
  // A card's outline needs a pixel on each side.
  const available = width - 2 + gap;
  const rows = arrangeRows(run, { width: available, pitch: (isNarrow ? MIN_NARROW_CARD : MIN_WIDE_CARD) + gap, groupGap });
  const cardCounts = rows.map(row => row.reduce((sum, group) => sum + group.servers.length, 0));
  const pitches = rows.map((row, index) => (available - (row.length - 1) * groupGap) / cardCounts[index]);
  const pitch = Math.min(MAX_CARD + gap, ...pitches);
  const names = run.servers.map(server => server.name);
  const mostLines = Math.max(...run.servers.map(server => server.lines.length));
  const isCompact = isNarrow || width < 450;
  /** @type {SiteLayout} */
  const layout = {
    width,
    height: 0,
    isNarrow,
    padding: isNarrow ? 3 : pitch < 150 ? 6 : 10,
    slotsHeight: mostLines > 10 ? 42 : 30,
    sheetPitch: isCompact ? 6 : 9,
    arcHeight: isCompact || rows.length > 1 ? 42 : 60,
    faxesPerSheet: scale.faxesPerSheet,
    cards: [],
    cardNames: isNarrow ? shortenNames(names) : names,
    pstnLines: [],
    lanSegments: [],
    bridgeLinks: [],
    outsideFloor: 0,
    messagesTop: 0,
  };
  const fixedHeight = isNarrow ? 52 : 92;
  const cardHeight = layout.padding + layout.slotsHeight + scale.serverSheets * layout.sheetPitch + fixedHeight;
  let pstnY = 22;
  for (const [index, row] of rows.entries()) {
    layout.pstnLines.push(pstnY);
    const top = pstnY + layout.arcHeight;
    const lanY = top + cardHeight + 12;
    let x = (width - cardCounts[index] * pitch - (row.length - 1) * groupGap + gap) / 2;
    for (const [position, { lan, servers }] of row.entries()) {
      const left = position === 0 ? 0 : x;
      for (const server of servers) {
        layout.cards[server] = { x, y: top, width: pitch - gap, height: cardHeight };
        x += pitch;
      }
      const next = row[position + 1];
      layout.lanSegments.push({ lan, left, right: next ? x - gap : width, y: lanY });
      const bridge = run.bridges.find(([, lans]) => lans.includes(lan) && lans.includes(next?.lan));
      if (bridge) layout.bridgeLinks.push({ name: bridge[0], left: x - gap, right: x + groupGap, y: lanY });
      x += groupGap;
    }
    pstnY = lanY + 26;
  }
  layout.outsideFloor = pstnY - 4 + Math.max(28, scale.outsideSheets * layout.sheetPitch);
  layout.messagesTop = layout.outsideFloor + 8;
  layout.height = layout.messagesTop + (run.messages.length > 0 ? (MESSAGE_LANES + 1) * LANE_HEIGHT + 8 : 0);
  return layout;
}

