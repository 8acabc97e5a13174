// Draws one server: a slot for each line, its pile of waiting faxes, its disk and its failed parts.

/** A server with more lines has small cells, sorted by kind. */
const MAX_LABELLED_SLOTS = 4;
const MIN_LABELLED_SLOT_WIDTH = 40;

/** @type {LineKind[]} */
const CELL_ORDER = ['peer', 'handover', 'own', 'incoming', 'overhead', 'idle', 'down'];

/**
 * Draws stacks of ten sheets that stand on the bottom of `box`. The last sheet may be partial.
 * @param {Box} box
 * @param {{faxes: number, stacks: number}} pile
 * @param {SiteLayout} layout
 */
function drawPile(box, { faxes, stacks }, { faxesPerSheet, sheetPitch }) {
  const sheets = faxes / faxesPerSheet;
  const stackPitch = (box.width + 3) / stacks;
  let svg = '';
  for (let sheet = 0; sheet < sheets; sheet++) {
    svg += drawBox({
      x: box.x + Math.floor(sheet / SHEETS_PER_STACK) * stackPitch,
      y: box.y + box.height - (sheet % SHEETS_PER_STACK + 1) * sheetPitch,
      width: Math.max(2, (stackPitch - 3) * Math.min(1, sheets - sheet)),
      height: sheetPitch - 2,
    }, 'sheet', 1);
  }
  return svg;
}

/** A server at one moment, at its place in a frame. */
class Card {
  /**
   * @param {Run} run
   * @param {SiteLayout} layout
   * @param {number} index
   * @param {ServerState} state
   */
  constructor(run, layout, index, state) {
    this.run = run;
    this.layout = layout;
    this.server = run.servers[index];
    this.name = layout.cardNames[index];
    this.state = state;
    this.box = layout.cards[index];
    this.left = this.box.x + layout.padding;
    this.innerWidth = this.box.width - 2 * layout.padding;
    this.slotArea = { x: this.left, y: this.box.y + layout.padding, width: this.innerWidth, height: layout.slotsHeight };
    const count = state.lines.length;
    this.hasLabelledSlots = count <= MAX_LABELLED_SLOTS && this.innerWidth / Math.max(2, count) >= MIN_LABELLED_SLOT_WIDTH;
    const hasCalls = state.lines.some(line => line.kind !== 'idle' && line.kind !== 'down');
    /** The impairment that is drawn in place of the slots. */
    this.stoppage = hasCalls ? undefined : state.impairments.find(period => period.stopsCalls);
  }

  get centreX() {
    return this.box.x + this.box.width / 2;
  }

  /** Returns where the arcs of this server's faxes start. That is between two slots, at whose middles arcs end. */
  get arcStartX() {
    return this.hasLabelledSlots && this.state.lines.length === 3 ? this.slotBox(1).x - 2.5 : this.centreX;
  }

  /** @param {LineState} line */
  carriesFollowedFax({ kind, fax }) {
    return fax === this.run.followed && CELL_ORDER.indexOf(kind) < CELL_ORDER.indexOf('overhead');
  }

  /** @param {number} position */
  slotBox(position) {
    const { x, y, width, height } = this.slotArea;
    const count = this.state.lines.length;
    const rows = this.hasLabelledSlots ? 1 : Math.max(1, Math.round(Math.sqrt(count * height / width)));
    const columns = this.hasLabelledSlots ? Math.max(2, count) : Math.ceil(count / rows);
    const gap = this.hasLabelledSlots ? 5 : Math.min(2, width / columns / 5);
    const columnPitch = (width + gap) / columns;
    const rowPitch = (height + gap) / rows;
    return {
      x: x + (position % columns) * columnPitch,
      y: y + Math.floor(position / columns) * rowPitch,
      width: columnPitch - gap,
      height: rowPitch - gap,
    };
  }

  /**
   * Returns the point at which an arrow reaches `line`.
   * @param {LineState} line
   */
  slotAnchor(line) {
    const box = this.hasLabelledSlots ? this.slotBox(line.line) : this.slotArea;
    return { x: box.x + box.width / 2, y: this.slotArea.y - 1 };
  }

  /** @param {LineState} line */
  describeLine({ kind, line, fax, home }) {
    const activity = {
      idle: 'is idle',
      own: `sends fax ${fax}`,
      peer: `sends fax ${fax} for ${this.run.servers[home].name}`,
      incoming: `receives fax ${fax}`,
      handover: `carries fax ${fax} from ${this.run.servers[home].name} to a peer`,
      overhead: 'is busy without a fax',
      down: 'is down',
    };
    return `Line ${line + 1} of ${this.server.name} ${activity[kind]}`;
  }

  /**
   * @param {LineState} line
   * @param {Box} box
   */
  drawSlotLabel(line, box) {
    const { kind, home } = line;
    const maxWidth = box.width - 4;
    const homeName = this.run.servers[home].name;
    const forPeer = textWidth(`for ${homeName}`, { size: 10 }) <= maxWidth ? `for ${homeName}` : homeName;
    const labels = { idle: 'idle', own: 'own', peer: forPeer, incoming: 'incoming', handover: 'handover', overhead: 'busy', down: 'down' };
    const classes = kind === 'down' ? 'm alarm' : `m slot-label on-${kind}`;
    const label = this.carriesFollowedFax(line) ? `fax ${line.fax}` : labels[kind];
    return drawText({ x: box.x + box.width / 2, y: box.y + box.height / 2 + 4 }, label, { classes, size: 11, maxWidth });
  }

  drawSlots() {
    const { x, y, width, height } = this.slotArea;
    const middle = { x: x + width / 2, y: y + height / 2 + 4 };
    const { isNarrow } = this.layout;
    if (this.stoppage) {
      const area = drawBox(this.slotArea, this.stoppage.label === 'standby' ? 'lane' : 'down', isNarrow ? 2 : 4);
      if (isNarrow) return area;
      const style = { classes: this.stoppage.label === 'standby' ? 'm s' : 'm alarm', maxWidth: width - 6 };
      const label = this.stoppage.label === 'down' ? 'server down' : this.stoppage.label;
      const plateWidth = Math.min(width - 4, textWidth(label, style) + 10);
      const plate = { x: middle.x - plateWidth / 2, y: middle.y - 13, width: plateWidth, height: 18 };
      return area + drawBox(plate, 'plate', 3) + drawText(middle, label, style);
    }
    const lines = [...this.state.lines];
    if (lines.length === 0) return isNarrow ? '' : drawText(middle, 'no lines', { classes: 'm s' });
    if (lines.length > MAX_LABELLED_SLOTS) {
      lines.sort((first, second) => CELL_ORDER.indexOf(first.kind) - CELL_ORDER.indexOf(second.kind));
    }
    let svg = '';
    for (const [position, line] of lines.entries()) {
      const box = this.slotBox(position);
      svg += drawBox(box, `slot ${line.kind}${this.carriesFollowedFax(line) ? ' followed' : ''}`, this.hasLabelledSlots ? 4 : 1, this.describeLine(line));
      if (this.hasLabelledSlots) svg += this.drawSlotLabel(line, box);
    }
    return svg;
  }

  /** Returns the problems that the slots do not show. */
  problems() {
    const labels = this.state.impairments.filter(period => period !== this.stoppage).map(period => period.label);
    if (this.state.isLow) labels.push(this.server.lowFrom === 0 ? 'no disk space to spare' : 'disk low');
    return labels;
  }

  /** @param {number} floor */
  drawWaitingFaxes(floor) {
    const { isNarrow, faxesPerSheet, sheetPitch } = this.layout;
    const faxes = this.state.waiting;
    if (faxes === 0) return '';
    const height = Math.min(SHEETS_PER_STACK, Math.ceil(faxes / faxesPerSheet)) * sheetPitch;
    const box = { x: this.left, y: floor - height, width: this.innerWidth, height };
    const pile = drawPile(box, { faxes, stacks: stacksPerCard(isNarrow) }, this.layout);
    const count = formatCount(faxes);
    if (isNarrow) {
      return pile + drawText({ x: this.centreX, y: box.y - 4 }, count, { classes: 'count m b', maxWidth: this.box.width - 2 });
    }
    const style = { classes: 'count b', size: 20, maxWidth: this.innerWidth };
    const noun = { x: this.left + textWidth(count, style) + 5, y: box.y - 5 };
    const hasRoomForNoun = noun.x + textWidth('waiting') <= this.left + this.innerWidth;
    return pile + drawText({ x: this.left, y: noun.y }, count, style) + (hasRoomForNoun ? drawText(noun, 'waiting') : '');
  }

  drawDisk() {
    const { isNarrow } = this.layout;
    const labelWidth = isNarrow ? 0 : 28;
    const bar = { x: this.left + labelWidth, y: this.box.y + this.box.height - (isNarrow ? 9 : 15), width: this.innerWidth - labelWidth, height: 5 };
    let svg = isNarrow ? '' : drawText({ x: this.left, y: bar.y + 6 }, 'disk', { classes: 's', size: 11 });
    svg += drawBox(bar, 'lane');
    svg += drawBox({ ...bar, width: bar.width * this.state.percentUsed / 100 }, this.state.isLow ? 'disk f bad' : 'disk f slow');
    if (this.state.isLow || this.server.lowFrom < 0.9) {
      svg += drawBox({ x: bar.x + (bar.width - 1.5) * this.server.lowFrom, y: bar.y - 3, width: 1.5, height: 11 }, 'f ink');
    }
    return svg;
  }

  draw() {
    const { isNarrow } = this.layout;
    const { state, box, server } = this;
    const isImpaired = state.impairments.some(period => period.isOutage);
    const facts = [`${formatCount(state.waiting)} waiting`, `${state.percentUsed} % of ${server.capacity} used`];
    const tooltip = `${server.name}: ${[...facts, ...(this.stoppage ? [this.stoppage.label] : []), ...this.problems()].join(', ')}`;
    const floor = box.y + box.height - (isNarrow ? 30 : 44);
    let svg = drawBox(box, isImpaired ? 'card impaired' : 'card', isNarrow ? 4 : 6) + this.drawSlots() + this.drawWaitingFaxes(floor);
    svg += drawPath(`M${this.left} ${floor + 0.5}h${this.innerWidth}`, 'g');
    if (isNarrow) {
      svg += drawText({ x: this.centreX, y: floor + 15 }, this.name, { classes: isImpaired ? 'm alarm' : 'm b', maxWidth: box.width - 2 });
    } else {
      svg += drawText({ x: this.left, y: floor + 18 }, this.name, { classes: 'b', size: 14, maxWidth: this.innerWidth });
    }
    if (!isNarrow && this.problems().length > 0) {
      const position = { x: this.left, y: this.slotArea.y + this.slotArea.height + 16 };
      svg += drawText(position, `▲ ${this.problems().join(', ')}`, { classes: 'alarm', maxWidth: this.innerWidth });
    }
    return `<g class="server-card"><title>${escapeMarkup(tooltip)}</title>${svg}${this.drawDisk()}</g>`;
  }
}

