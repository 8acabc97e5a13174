// Draws a whole site at one moment. The picture depends on nothing but the time.

/** A message that takes no time stays in view for this long, unless another follows. */
const MESSAGE_DISPLAY_TIME = 5000;
const MAX_CHIP_WIDTH = 150;
/** More arcs are drawn thin and pale. */
const MAX_BOLD_ARCS = 12;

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
    return parts.join(' · ');
  }

  drawNetworks() {
    const { width, pstnLines, arcHeight, lanSegments, bridgeLinks, isNarrow } = this.layout;
    let svg = drawText({ x: width, y: pstnLines[0] - 6 }, 'PSTN', { classes: 's e', size: 11 });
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
    return drawText({ x: left, y: pstnLines[0] - 6 }, `▲ ${labels.join(', ')}`, { classes: 'alarm', maxWidth: width - left - 44 });
  }

  /** Draws the piles of the faxes that no server has yet. */
  drawOutsidePiles() {
    const { width, outsideFloor, faxesPerSheet } = this.layout;
    const piles = [{ place: 'clients', faxes: this.state.atClients }, { place: 'callers', faxes: this.state.atCallers }];
    const stacks = stacksPerCard(false);
    const pileWidth = Math.min(150, width / 5);
    let svg = '';
    for (const [position, { place, faxes }] of piles.entries()) {
      if (faxes === 0) continue;
      const left = position * width / 2;
      const usedWidth = Math.ceil(faxes / faxesPerSheet / SHEETS_PER_STACK) * (pileWidth + 3) / stacks + 4;
      const style = { classes: 'count b', size: 14, maxWidth: width / 2 - usedWidth - 6 };
      svg += `<g class="at-${place}">` +
        drawPile({ x: left, y: outsideFloor, width: pileWidth, height: 0 }, { faxes, stacks }, this.layout) +
        drawText({ x: left + usedWidth, y: outsideFloor - 2 }, `${formatCount(faxes)} ${width < 500 ? 'at' : 'waiting at'} ${place}`, style) + '</g>';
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
        const key = [index, line.home, line.kind, card.hasLabelledSlots ? line.line : ''].join();
        const source = this.cards[line.home];
        const callingLine = source.state.lines.find(other => isHandover && other.kind === 'handover' && other.fax === line.fax);
        const from = { x: callingLine ? source.slotAnchor(callingLine).x : source.centreX, y: source.box.y };
        const to = card.slotAnchor(line);
        // An arc that arrives must not hide one that leaves.
        if (!card.hasLabelledSlots) to.x += (from.x <= to.x ? -1 : 1) * card.innerWidth / 4;
        arcs.set(key, { from, to, isHandover, count: (arcs.get(key)?.count ?? 0) + 1 });
      }
    }
    return [...arcs.values()];
  }

  /** Returns the curves, which pass behind the cards of other rows, and their ends. */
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
    let svg = arcs.curves + this.drawNetworks() + this.cards.map(card => card.draw()).join('');
    svg += arcs.ends + this.drawOtherImpairments() + this.drawOutsidePiles();
    if (this.run.messages.length > 0) {
      const sent = this.run.messages.filter(message => message.start <= this.time);
      svg += this.drawRemoteCall(sent) + this.drawStep(sent);
    }
    return drawSvg(this.layout, `The servers under ${this.run.name}`, svg);
  }
}

