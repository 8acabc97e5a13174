// Places the servers of a site in rows, LAN by LAN. Each row has the PSTN above it and its LANs below.
// A card is the box of a server, and a sheet is one layer of a pile of waiting faxes.
// Lines between rows run in the margins: bridges on the left, and arrows on the right.

/**
 * @typedef {{lan: number, left: number, right: number, y: number}} LanSegment
 * @typedef {{name: string, lans: number[], path: string, taps: Point[], label?: {centre: Point, maxWidth: number}}} BridgeLink
 *   A tap is a point at which a bridge branches off a LAN.
 * @typedef {{lan: number, servers: number[]}} ServerGroup
 * @typedef {{faxesPerSheet: number, serverSheets: number, outsideSheets: number}} PileScale
 *
 * @typedef {object} SiteLayout
 * @property {number} width
 * @property {number} height
 * @property {number} left The end of the left margin.
 * @property {number} right The start of the right margin.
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
const NARROW_BRIDGE_WIDTH = 12;
const MIN_EMPTY_LAN_WIDTH = 120;
/** The height of a LAN's label, or of a bridge's. */
const NETWORK_LABEL_HEIGHT = 22;
/** The distance between parallel wires or arrows. */
const TRACK_PITCH = 6;
const ARROW_TRACKS = 3;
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
  /** @type {ServerGroup[][]} */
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
 * Returns the LANs that have a bridge but no server.
 * @param {Run} run
 */
function findEmptyLans(run) {
  const bridged = new Set(run.bridges.flatMap(([, lans]) => lans));
  return [...run.lans.keys()].filter(lan => bridged.has(lan) && !run.servers.some(server => server.lan === lan));
}

/** Lays the wires of the bridges, row by row from the top. */
class BridgeRouter {
  /**
   * @param {Run} run
   * @param {SiteLayout} layout
   */
  constructor(run, layout) {
    this.layout = layout;
    /** @type {BridgeLink[]} */
    this.links = run.bridges.map(([name, lans]) => ({ name, lans, path: '', taps: [] }));
    /** @type {Map<BridgeLink, number[]>} The LANs that each bridge has yet to reach. */
    this.unreached = new Map(this.links.map(link => [link, link.lans]));
    /** @type {Map<BridgeLink, number>} How far down the margin each bridge has come. */
    this.marginEnds = new Map();
  }

  /**
   * Fills the gap between two neighbouring segments with a bridge, if one joins just those.
   * @param {LanSegment} first
   * @param {LanSegment} second
   */
  joinNeighbours(first, second) {
    const link = this.links.find(({ lans, path }) => !path && lans.length === 2 && lans.includes(first.lan) && lans.includes(second.lan));
    if (!link) return;
    link.path = `M${first.right} ${first.y}H${second.left}`;
    const centre = { x: (first.right + second.left) / 2, y: first.y };
    if (!this.layout.isNarrow) link.label = { centre, maxWidth: second.left - first.right - 10 };
    this.unreached.delete(link);
  }

  /**
   * Returns the taps that each bridge needs on `segments`. They are at the left, away from a LAN's label.
   * @param {LanSegment[]} segments
   */
  placeTaps(segments) {
    /** @type {Map<BridgeLink, Point[]>} */
    const taps = new Map();
    for (const { lan, left, right, y } of segments) {
      const links = this.links.filter(link => this.unreached.get(link)?.includes(lan));
      const pitch = Math.min(2 * TRACK_PITCH, (right - left) / 3 / links.length);
      for (const [position, link] of links.entries()) {
        taps.set(link, [...taps.get(link) ?? [], { x: left + (position + 0.5) * pitch, y }]);
        this.unreached.set(link, this.unreached.get(link)?.filter(other => other !== lan) ?? []);
      }
    }
    return taps;
  }

  /**
   * Returns the widest stretch of a row without a tap, so that no wire runs through a label there.
   * @param {Point[]} taps
   */
  findLabelRoom(taps) {
    const edges = [this.layout.left, ...taps.map(tap => tap.x), this.layout.right].sort((first, second) => first - second);
    let room = { left: 0, width: 0 };
    for (const [index, right] of edges.slice(1).entries()) {
      const left = edges[index] + 2 * TRACK_PITCH;
      const width = right - TRACK_PITCH - left;
      if (width > room.width) room = { left, width };
    }
    return room;
  }

  /**
   * Connects the bridges to the `segments` of one row, and returns the bottom of that row.
   * A bridge that does not fit between two neighbours gets a horizontal track below them.
   * @param {LanSegment[]} segments
   */
  connectRow(segments) {
    for (const [index, segment] of segments.slice(1).entries()) this.joinNeighbours(segments[index], segment);
    const tapsOfLinks = this.placeTaps(segments);
    const labelRoom = this.findLabelRoom([...tapsOfLinks.values()].flat());
    let bottom = segments[0].y + NETWORK_LABEL_HEIGHT;
    for (const [link, taps] of tapsOfLinks) {
      const height = link.label ? TRACK_PITCH : NETWORK_LABEL_HEIGHT;
      const y = bottom + height / 2;
      const stops = taps.map(tap => tap.x);
      if (!link.label) {
        const width = Math.min(labelRoom.width, textWidth(link.name) + 16);
        link.label = { centre: { x: labelRoom.left + width / 2, y }, maxWidth: width };
        stops.push(link.label.centre.x);
      }
      if (taps.length < link.lans.length) {
        const x = 1 + this.layout.left * this.links.indexOf(link) / this.links.length;
        link.path += `M${x} ${this.marginEnds.get(link) ?? y}V${y}`;
        this.marginEnds.set(link, y);
        stops.push(x);
      }
      link.path += `M${Math.min(...stops)} ${y}H${Math.max(...stops)}`;
      for (const tap of taps) link.path += `M${tap.x} ${tap.y}V${y}`;
      link.taps.push(...taps);
      bottom += height;
    }
    return bottom;
  }
}

/**
 * Divides the width of `layout` among `lans`, which have no servers.
 * @param {SiteLayout} layout
 * @param {number[]} lans
 * @param {number} y
 * @returns {LanSegment[]}
 */
function spreadEmptyLans({ left, right, isNarrow }, lans, y) {
  const gap = isNarrow ? NARROW_BRIDGE_WIDTH : BRIDGE_WIDTH;
  const pitch = (right - left + gap) / lans.length;
  return lans.map((lan, index) => ({ lan, left: left + index * pitch, right: left + (index + 1) * pitch - gap, y }));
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
  const groupGap = isNarrow ? NARROW_BRIDGE_WIDTH : BRIDGE_WIDTH;
  const minPitch = (isNarrow ? MIN_NARROW_CARD : MIN_WIDE_CARD) + gap;
  // A card's outline needs a pixel on each side.
  const withoutMargins = width - 2 + gap;
  const emptyLans = findEmptyLans(run);
  /** @param {number} margins */
  const arrangeWithin = margins => arrangeRows(run, { width: withoutMargins - margins, pitch: minPitch, groupGap });
  const hasOneRow = emptyLans.length === 0 && arrangeWithin(0).length === 1;
  const leftMargin = hasOneRow ? 0 : Math.min(width / 8, run.bridges.length * TRACK_PITCH);
  const rightMargin = arrangeWithin(leftMargin).length === 1 ? 0 : (ARROW_TRACKS + 0.5) * TRACK_PITCH;
  const available = withoutMargins - leftMargin - rightMargin;
  const rows = arrangeWithin(leftMargin + rightMargin);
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
    left: leftMargin,
    right: width - rightMargin,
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
  const router = new BridgeRouter(run, layout);
  let nextY = 22;
  for (const [index, row] of rows.entries()) {
    layout.pstnLines.push(nextY);
    const top = nextY + layout.arcHeight;
    const segments = [];
    let x = (layout.left + layout.right - cardCounts[index] * pitch - (row.length - 1) * groupGap + gap) / 2;
    for (const [position, { lan, servers }] of row.entries()) {
      const left = position === 0 ? layout.left : x;
      for (const server of servers) {
        layout.cards[server] = { x, y: top, width: pitch - gap, height: cardHeight };
        x += pitch;
      }
      segments.push({ lan, left, right: position < row.length - 1 ? x - gap : layout.right, y: top + cardHeight + 12 });
      x += groupGap;
    }
    layout.lanSegments.push(...segments);
    nextY = router.connectRow(segments) + 8;
  }
  const emptyLansPerRow = Math.max(1, Math.floor((available + groupGap) / (MIN_EMPTY_LAN_WIDTH + groupGap)));
  while (emptyLans.length > 0) {
    const segments = spreadEmptyLans(layout, emptyLans.splice(0, emptyLansPerRow), nextY);
    layout.lanSegments.push(...segments);
    nextY = router.connectRow(segments) + 8;
  }
  layout.bridgeLinks = router.links;
  layout.outsideFloor = nextY - 8 + Math.max(28, scale.outsideSheets * layout.sheetPitch);
  layout.messagesTop = layout.outsideFloor + 8;
  layout.height = layout.messagesTop + (run.messages.length > 0 ? (MESSAGE_LANES + 1) * LANE_HEIGHT + 8 : 0);
  return layout;
}

