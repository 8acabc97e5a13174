// Draws a whole site at one moment. The picture depends on nothing but the time.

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

  drawNetworks() {
    const { width, pstnLines, arcHeight, lanSegments, bridgeLinks, isNarrow } = this.layout;
    let svg = drawText({ x: width, y: pstnLines[0] - 6 }, this.pstnLabel(), { classes: 's e', size: 11 });
    for (const y of pstnLines) svg += drawPath(`M0 ${y}H${width}`, 'wire dashed');
    for (const { box, centreX, state } of this.cards) {
      if (state.lines.length > 0 && !isNarrow) svg += drawPath(`M${box.x + 12} ${box.y}v${-arcHeight}`, 'wire dashed');
      svg += drawPath(`M${centreX} ${box.y + box.height}v12`, 'wire');
    }
    for (const { lan, left, right, y } of lanSegments) {
      const name = this.run.lans[lan];
      const problem = this.state.impairments.find(period => period.scope === 'lan' && period.owner === name);
      svg += drawPath(`M${left} ${y}H${right}`, problem ? 'wire impaired' : 'wire');
      const label = problem ? `▲ ${describeImpairment(problem)}` : this.run.lans.length > 1 ? name : 'LAN';
      svg += drawText({ x: right, y: y + 15 }, label, { classes: problem ? 'e alarm' : 'e s', size: 11, maxWidth: right - left });
    }
    for (const { name, left, right, y } of bridgeLinks) {
      const isDown = this.state.impairments.some(period => period.scope === 'other' && period.owner === name);
      svg += drawPath(`M${left} ${y}H${right}`, isDown ? 'wire impaired' : 'wire');
      if (!isNarrow) svg += drawChip({ x: (left + right) / 2, y }, name, { maxWidth: right - left - 10, limit: width });
    }
    return svg;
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
        drawText({ x, y: floor - 15 }, pile.count, { ...OUTSIDE_COUNT_STYLE, maxWidth }) +
        drawText({ x, y: floor - 1 }, pile.owner, { classes: 'owner', maxWidth }) + '</g>';
      firstFree = left + pile.width + OUTSIDE_PILE_GAP;
      remainingWidth -= pile.width + OUTSIDE_PILE_GAP;
    }
    return svg;
  }

  /**
   * Returns the arcs from the server of a fax to the line that works for it. Small cells share an arc.
   * @returns {{from: Point, to: Point, count: number, isHandover: boolean}[]}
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
        arcs.set(key, { from, to, isHandover, count: (arcs.get(key)?.count ?? 0) + 1 });
      }
    }
    return [...arcs.values()];
  }

  /** Returns the curves of the arcs, and their ends. */
  drawArcs() {
    const { arcHeight, width, isNarrow } = this.layout;
    /** @type {Map<string, {to: Point, count: number}>} */
    const totals = new Map();
    const arcs = this.findArcs();
    const isCrowded = arcs.length > MAX_BOLD_ARCS;
    let curves = '';
    let ends = '';
    for (const { from, to, count, isHandover } of arcs) {
      const strokeWidth = Math.min(6, (isCrowded ? 0.75 : 2) + count / 4);
      const headLength = 7 + strokeWidth;
      // A cubic curve rises to three quarters of the height of its control points.
      const rise = (arcHeight - 10) * (0.5 + 0.5 * Math.min(1, 1.5 * Math.abs(to.x - from.x) / width)) * 4 / 3;
      const curve = `M${from.x} ${from.y}C${from.x} ${from.y - rise} ${to.x} ${to.y - rise} ${to.x} ${to.y - headLength + 1}`;
      curves += drawPath(curve, `arc arrow help${isHandover ? ' dashed' : ''}`, strokeWidth);
      ends += drawArrowhead(to, headLength, 'help');
      ends += `<circle class="f help" cx="${from.x}" cy="${from.y}" r="${isNarrow ? 3 : 4}"/>`;
      const key = `${to.x} ${to.y}`;
      totals.set(key, { to, count: (totals.get(key)?.count ?? 0) + count });
    }
    for (const { to, count } of totals.values()) {
      if (count > 1 && !isNarrow) ends += drawText({ x: to.x + 9, y: to.y - 16 }, formatCount(count), { classes: 'b' });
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
    return drawPath(`M10 ${y}H${slot.x}V${slot.y - 2}`, `arrow dashed ${colour}`, 2) + head + chip;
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
    const anchor = end => {
      if (end.kind === 'client') return { x: clients.indexOf(end.name) * (chipWidth + 4) + 18, y: messagesTop + 21 };
      const { box, centreX } = this.cardOf(end);
      return { x: centreX + Math.min(12, box.width / 4), y: box.y + box.height + 1 };
    };
    let arrows = '';
    let labels = '';
    for (const [lane, message] of lanes.entries()) {
      const from = anchor(message.from);
      const to = anchor(message.to);
      const y = messagesTop + (lane + 1.75) * LANE_HEIGHT;
      arrows += drawPath(`M${from.x} ${from.y}V${y}H${to.x}V${to.y + 8}`, `message arrow ink${message.viaPstn ? ' dashed' : ''}`, 1.5);
      arrows += drawArrowhead(to, -9, 'ink');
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
    const site = this.drawNetworks() + this.cards.map(card => card.draw()).join('');
    // An arc to another row would hide the number on a narrow card.
    let svg = this.layout.isNarrow ? arcs.curves + site : site + arcs.curves;
    svg += arcs.ends + this.drawOtherImpairments();
    if (this.run.messages.length > 0) {
      const sent = this.run.messages.filter(message => message.start <= this.time);
      svg += this.drawRemoteCall(sent) + this.drawStep(sent);
    }
    return drawSvg(this.layout, `The servers under ${this.run.name}`, svg + this.drawOutsidePiles());
  }
}

