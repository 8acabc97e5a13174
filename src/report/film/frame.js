// Draws a whole site at one moment. The picture depends on nothing but the time.

/** @typedef {{from: Point, to: Point, source: Card, target: Card, count: number, isHandover: boolean}} Arc */

/** A message that takes no time stays in view for this long, unless another follows. */
const MESSAGE_DISPLAY_TIME = 5000;
const MAX_CHIP_WIDTH = 150;
/** More arcs are drawn thin and pale. */
const MAX_BOLD_ARCS = 12;
const OUTSIDE_COUNT_STYLE = { classes: 'count b', size: 14 };
const OUTSIDE_PILE_GAP = 12;

/**
 * @param {number} count
 * @param {string} singular
 * @param {string} plural
 */
function countOf(count, singular, plural) {
  return `${formatCount(count)} ${count === 1 ? singular : plural}`;
}

/** @param {Impairment} period */
function describeImpairment({ owner, label }) {
  return label.includes(' ') ? `${owner}: ${label}` : `${owner} ${label}`;
}

class Frame {
  /**
   * @param {Run} run
   * @param {SiteLayout} layout
   * @param {number} time
   */
  constructor(run, layout, time) {
    this.run = run;
    this.layout = layout;
    this.time = time;
    this.state = stateAt(run, Math.min(time, run.end));
    this.cards = this.state.servers.map((server, index) => new Card(run, layout, index, server));
  }

  /** Returns the sentence above the picture, as HTML. */
  summary() {
    if (this.time > this.run.end) return 'This run has ended.';
    if (this.run.messages.length > 0) {
      const latest = this.run.captions.findLast(([time]) => time <= this.time)?.[0];
      return escapeMarkup(this.run.captions.filter(([time]) => time === latest).map(([, text]) => text).join(' '));
    }
    const waiting = this.run.backlog.rowAt(this.time)[1];
    const helpers = countLines(this.state, 'peer');
    const parts = [`<b>${waiting > 0 ? formatCount(waiting) : 'None'} waiting</b>`];
    if (helpers > 0) parts.push(countOf(helpers, 'line works for a peer', 'lines work for peers'));
    parts.push(countOf(countLines(this.state, 'idle'), 'line idle', 'lines idle'));
    for (const { name } of this.fullTrunks()) parts.push(`trunk ${escapeMarkup(name)} is full`);
    return parts.join(' · ');
  }

  fullTrunks() {
    return this.state.trunks.filter(trunk => trunk.busy >= trunk.channels);
  }

  /** Returns the label of the telephone network, with the use of its trunks if there is room. */
  pstnLabel() {
    const trunks = this.state.trunks.map(({ name, busy, channels }) => `${name}: ${busy} of ${channels} channels busy`);
    const label = ['PSTN', ...trunks].join(' · ');
    return textWidth(label, { size: 11 }) <= this.layout.width / 2 ? label : 'PSTN';
  }

  /** Returns the wires of all networks, and their labels. */
  drawNetworks() {
    const { width, pstnLines, arcHeight, lanSegments, bridgeLinks, isNarrow } = this.layout;
    let wires = '';
    let labels = drawText({ x: width, y: pstnLines[0] - 6 }, this.pstnLabel(), { classes: 's e', size: 11 });
    for (const y of pstnLines) wires += drawPath(`M${this.layout.left} ${y}H${this.layout.right}`, 'wire dashed');
    for (const { box, centreX, state } of this.cards) {
      if (state.lines.length > 0 && !isNarrow) wires += drawPath(`M${box.x + 12} ${box.y}v${-arcHeight}`, 'wire dashed');
      wires += drawPath(`M${centreX} ${box.y + box.height}v12`, 'wire');
    }
    const taps = bridgeLinks.flatMap(link => link.taps);
    for (const { lan, left, right, y } of lanSegments) {
      const name = this.run.lans[lan];
      const problem = this.state.impairments.find(period => period.scope === 'lan' && period.owner === name);
      wires += drawPath(`M${left} ${y}H${right}`, problem ? 'wire impaired' : 'wire');
      const label = problem ? `▲ ${describeImpairment(problem)}` : this.run.lans.length > 1 ? name : 'LAN';
      const firstFree = Math.max(left, ...taps.filter(tap => tap.y === y && tap.x < right).map(tap => tap.x + 4));
      labels += drawPlatedText({ x: right, y: y + 15 }, label, { classes: problem ? 'e alarm' : 'e s', size: 11, maxWidth: right - firstFree });
    }
    for (const { name, path, label } of bridgeLinks) {
      const isDown = this.state.impairments.some(period => period.scope === 'other' && period.owner === name);
      wires += drawPath(path, isDown ? 'bridge wire impaired' : 'bridge wire');
      if (label) labels += drawChip(label.centre, name, { maxWidth: label.maxWidth, limit: width });
    }
    for (const { x, y } of taps) wires += `<circle class="tap" cx="${x}" cy="${y}" r="2.5"/>`;
    return { wires, labels };
  }

  /** Names the impairments that have no other label in the picture. */
  drawOtherImpairments() {
    const { isNarrow, width, pstnLines, lanSegments } = this.layout;
    const drawnLans = lanSegments.map(segment => this.run.lans[segment.lan]);
    const labels = [];
    for (const period of this.state.impairments) {
      const hasLabel = period.scope === 'server' ? !isNarrow || !period.isOutage : drawnLans.includes(period.owner);
      if (!hasLabel) labels.push(describeImpairment(period));
    }
    if (labels.length === 0) return '';
    const left = this.run.messages.length > 0 ? this.chipWidth() + 8 : 0;
    const maxWidth = width - left - textWidth(this.pstnLabel(), { size: 11 }) - 12;
    return drawText({ x: left, y: pstnLines[0] - 6 }, `▲ ${labels.join(', ')}`, { classes: 'alarm', maxWidth });
  }

  /**
   * Measures the pile at clients or at callers. Its place is below the server that has most of its faxes.
   * @param {'clients' | 'callers'} place
   */
  measureOutsidePile(place) {
    const { width, faxesPerSheet } = this.layout;
    const shares = this.state.servers.map(server => place === 'clients' ? server.atClients : server.atCallers);
    const faxes = shares.reduce((sum, share) => sum + share, 0);
    const largestShare = Math.max(...shares);
    const card = this.cards[shares.indexOf(largestShare)];
    const owner = `${largestShare < faxes ? formatCount(largestShare) : 'all'} ${place === 'clients' ? 'of' : 'for'} ${card.server.name}`;
    const count = `${formatCount(faxes)} ${width < 500 ? 'at' : 'waiting at'} ${place}`;
    const stackPitch = (Math.min(150, width / 5) + 3) / stacksPerCard(false);
    const stacks = Math.ceil(faxes / faxesPerSheet / SHEETS_PER_STACK);
    const textOffset = stacks * stackPitch + 4;
    const wantedWidth = textOffset + Math.max(textWidth(count, OUTSIDE_COUNT_STYLE), textWidth(owner));
    return { place, faxes, owner, count, stacks, textOffset, left: card.box.x, width: Math.min(wantedWidth, width / 2 - 6) };
  }

  /** Draws the piles of the faxes that no server has yet. */
  drawOutsidePiles() {
    const { width, outsideFloor: floor } = this.layout;
    const piles = [this.measureOutsidePile('clients'), this.measureOutsidePile('callers')].filter(pile => pile.faxes > 0);
    piles.sort((first, second) => first.left - second.left);
    let remainingWidth = piles.reduce((sum, pile) => sum + pile.width + OUTSIDE_PILE_GAP, -OUTSIDE_PILE_GAP);
    let firstFree = 0;
    let svg = '';
    for (const pile of piles) {
      const left = Math.max(firstFree, Math.min(pile.left, width - remainingWidth));
      const x = left + pile.textOffset;
      const maxWidth = pile.width - pile.textOffset + 1;
      svg += `<g class="at-${pile.place}">` +
        drawPile({ x: left, y: floor, width: pile.textOffset - 7, height: 0 }, pile, this.layout) +
        drawPlatedText({ x, y: floor - 15 }, pile.count, { ...OUTSIDE_COUNT_STYLE, maxWidth }) +
        drawPlatedText({ x, y: floor - 1 }, pile.owner, { classes: 'owner', maxWidth }) + '</g>';
      firstFree = left + pile.width + OUTSIDE_PILE_GAP;
      remainingWidth -= pile.width + OUTSIDE_PILE_GAP;
    }
    return svg;
  }

  /**
   * Returns the arcs from the server of a fax to the line that works for it. Small cells share an arc.
   * @returns {Arc[]}
   */
  findArcs() {
    const arcs = new Map();
    for (const [index, card] of this.cards.entries()) {
      for (const line of card.state.lines) {
        const isHandover = line.kind === 'handover' && line.home !== index;
        if (line.kind !== 'peer' && !isHandover) continue;
        // A page that follows one fax has only the arcs of that fax.
        if (this.run.followed !== null && line.fax !== this.run.followed) continue;
        const key = [index, line.home, line.kind, card.hasLabelledSlots ? line.line : ''].join();
        const source = this.cards[line.home];
        const callingLine = source.state.lines.find(other => isHandover && other.kind === 'handover' && other.fax === line.fax);
        const from = { x: callingLine ? source.slotAnchor(callingLine).x : source.arcStartX, y: source.box.y };
        const to = card.slotAnchor(line);
        // An arc that arrives must not hide one that leaves.
        if (!card.hasLabelledSlots) to.x += (from.x <= to.x ? -1 : 1) * card.innerWidth / 4;
        arcs.set(key, { from, to, source, target: card, isHandover, count: (arcs.get(key)?.count ?? 0) + 1 });
      }
    }
    return [...arcs.values()];
  }

  /**
   * Returns the track in the right margin that the arrows of `card` take to other rows, and its position.
   * @param {Card} card
   */
  marginTrack(card) {
    const track = this.cards.indexOf(card) % ARROW_TRACKS;
    return { track, x: this.layout.right + (track + 1) * TRACK_PITCH };
  }

  /**
   * Returns the path of an arc up to its head. An arc to another row goes round the cards.
   * @param {Arc} arc
   * @param {number} headLength
   */
  routeArc({ from, to, source, target }, headLength) {
    const { arcHeight, width } = this.layout;
    const endY = to.y - headLength + 1;
    if (source.box.y === target.box.y) {
      // A cubic curve rises to three quarters of the height of its control points.
      const rise = (arcHeight - 10) * (0.5 + 0.5 * Math.min(1, 1.5 * Math.abs(to.x - from.x) / width)) * 4 / 3;
      return `M${from.x} ${from.y}C${from.x} ${from.y - rise} ${to.x} ${to.y - rise} ${to.x} ${endY}`;
    }
    const { track, x } = this.marginTrack(source);
    const rise = arcHeight - (ARROW_TRACKS - track) * TRACK_PITCH;
    return `M${from.x} ${from.y}v${-rise}H${x}V${target.box.y - rise}H${to.x}V${endY}`;
  }

  /** Returns the curves of the arcs, and their ends. */
  drawArcs() {
    const { isNarrow } = this.layout;
    /** @type {Map<string, {to: Point, count: number}>} */
    const totals = new Map();
    const arcs = this.findArcs();
    const isCrowded = arcs.length > MAX_BOLD_ARCS;
    let curves = '';
    let ends = '';
    for (const arc of arcs) {
      const { from, to, count, isHandover } = arc;
      const strokeWidth = Math.min(6, (isCrowded ? 0.75 : 2) + count / 4);
      const headLength = 7 + strokeWidth;
      curves += drawPath(this.routeArc(arc, headLength), `arc arrow help${isHandover ? ' dashed' : ''}`, strokeWidth);
      ends += drawArrowhead(to, headLength, 'help');
      ends += `<circle class="f help" cx="${from.x}" cy="${from.y}" r="${isNarrow ? 3 : 4}"/>`;
      const key = `${to.x} ${to.y}`;
      totals.set(key, { to, count: (totals.get(key)?.count ?? 0) + count });
    }
    for (const { to, count } of totals.values()) {
      if (count > 1 && !isNarrow) ends += drawPlatedText({ x: to.x + 9, y: to.y - this.layout.padding - 5 }, formatCount(count), { classes: 'b' });
    }
    return { curves: `<g opacity="${isCrowded ? 0.6 : 1}">${curves}</g>`, ends };
  }

  chipWidth() {
    return Math.min(MAX_CHIP_WIDTH, this.layout.width / 3);
  }

  /** @param {Endpoint} server */
  cardOf(server) {
    return this.cards[this.run.servers.findIndex(({ name }) => name === server.name)];
  }

  /**
   * Draws the remote fax machine of the latest call, and that call while it lasts.
   * @param {Message[]} sent
   */
  drawRemoteCall(sent) {
    const call = sent.findLast(({ from, to }) => from.kind === 'remote' || to.kind === 'remote');
    if (!call) return '';
    const isIncoming = call.from.kind === 'remote';
    const card = this.cardOf(isIncoming ? call.to : call.from);
    const y = this.layout.pstnLines[0];
    const chip = drawChip({ x: 0, y }, (isIncoming ? call.from : call.to).name, { maxWidth: this.chipWidth(), limit: this.layout.width });
    const line = card.state.lines.find(({ kind, fax }) => CELL_ORDER.indexOf(kind) < CELL_ORDER.indexOf('overhead') &&
      kind !== 'handover' && call.label === `fax ${fax}`);
    if (!line) return chip;
    const slot = card.slotAnchor(line);
    const colour = isIncoming ? 'other' : line.kind === 'peer' ? 'help' : 'work';
    const head = isIncoming ? drawArrowhead(slot, 9, colour) : '';
    const rowY = card.box.y - this.layout.arcHeight;
    const detour = rowY === y ? '' : `H${this.marginTrack(card).x}V${rowY}`;
    return drawPath(`M10 ${y}${detour}H${slot.x}V${slot.y - 2}`, `arrow dashed ${colour}`, 2) + head + chip;
  }

  /**
   * Returns the corners of a message's way from `card` down to the lanes. It goes round any lower rows.
   * @param {Card} card
   * @returns {Point[]}
   */
  routeToLanes(card) {
    const { box, centreX } = card;
    const start = { x: centreX + Math.min(12, box.width / 4), y: box.y + box.height + 1 };
    const nextRow = this.layout.pstnLines.find(y => y > start.y);
    if (nextRow === undefined) return [start];
    const { track, x } = this.marginTrack(card);
    const y = nextRow - 3 * (track + 1);
    return [start, { x: start.x, y }, { x, y }];
  }

  /**
   * Draws the messages of the latest step, each as a labelled arrow in a lane below the site.
   * @param {Message[]} sent
   */
  drawStep(sent) {
    const { messagesTop, width } = this.layout;
    const latest = sent.at(-1)?.start ?? 0;
    const shown = [];
    for (const message of sent) {
      // The slots and arcs show the calls that carry a fax.
      if (message.viaPstn && message.isDocument) continue;
      if (this.time < message.end || (message.start === latest && this.time < latest + MESSAGE_DISPLAY_TIME)) shown.push(message);
    }
    const lanes = shown.slice(-MESSAGE_LANES);
    const clients = [...new Set(lanes.flatMap(({ from, to }) => [from, to]).filter(end => end.kind === 'client').map(end => end.name))];
    const chipWidth = Math.min(this.chipWidth(), width / clients.length - 4);
    /** @param {Endpoint} end */
    const route = end => {
      if (end.kind === 'client') return [{ x: clients.indexOf(end.name) * (chipWidth + 4) + 18, y: messagesTop + 21 }];
      return this.routeToLanes(this.cardOf(end));
    };
    let arrows = '';
    let labels = '';
    for (const [lane, message] of lanes.entries()) {
      const down = route(message.from);
      const [tip, ...corners] = route(message.to);
      const y = messagesTop + (lane + 1.75) * LANE_HEIGHT;
      const from = { x: down[down.length - 1].x, y };
      const to = { x: (corners.at(-1) ?? tip).x, y };
      const points = [...down, from, to, ...corners.toReversed(), { x: tip.x, y: tip.y + 8 }];
      const path = `M${points.map(point => `${point.x} ${point.y}`).join('L')}`;
      arrows += drawPath(path, `message arrow ink${message.viaPstn ? ' dashed' : ''}`, 1.5);
      arrows += drawArrowhead(tip, -9, 'ink');
      const isLastOfMany = lane === lanes.length - 1 && shown.length > lanes.length;
      const label = message.label + (isLastOfMany ? ` (and ${shown.length - lanes.length} more)` : '');
      labels += drawChip({ x: (from.x + to.x) / 2, y }, label, { maxWidth: width - 2, limit: width });
    }
    for (const [position, name] of clients.entries()) {
      const centre = { x: position * (chipWidth + 4) + Math.min(chipWidth, textWidth(name) + 16) / 2, y: messagesTop + 10 };
      labels += drawChip(centre, name, { maxWidth: chipWidth, limit: width });
    }
    return arrows + labels;
  }

  draw() {
    const arcs = this.drawArcs();
    const networks = this.drawNetworks();
    let svg = networks.wires + this.cards.map(card => card.draw()).join('') + arcs.curves + arcs.ends;
    if (this.run.messages.length > 0) {
      const sent = this.run.messages.filter(message => message.start <= this.time);
      svg += this.drawRemoteCall(sent) + this.drawStep(sent);
    }
    // Labels come last, so that arrows pass behind them.
    svg += networks.labels + this.drawOtherImpairments() + this.drawOutsidePiles();
    return drawSvg(this.layout, `The servers under ${this.run.name}`, svg);
  }
}

