// Draws the backlog of each run over time, on one scale. The chart is also the slider.

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const WEEKDAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];
const TICK_STEPS = [
  ...[1, 5, 15, 30].map(count => count * SECOND),
  ...[1, 2, 5, 10, 20, 30].map(count => count * MINUTE),
  ...[1, 2, 3, 6, 12].map(count => count * HOUR),
  ...[1, 2, 5, 10, 30, 100, 365, 3650].map(count => count * DAY),
];

/** Shows times as times of day if all runs start at the same one, and otherwise as elapsed times. */
class Clock {
  /** @param {Run[]} runs */
  constructor(runs) {
    const starts = new Set(runs.map(run => run.start));
    this.start = starts.size === 1 ? runs[0].start : null;
    this.end = Math.max(...runs.map(run => run.end));
  }

  /**
   * @param {number} time
   * @param {number} resolution The smallest unit that is shown.
   */
  format(time, resolution) {
    const shifted = Math.floor(time) + (this.start ?? 0);
    const day = Math.floor(shifted / DAY);
    const dayName = this.start === null || this.end > 7 * DAY ? `day ${day - Math.floor((this.start ?? 0) / DAY) + 1}` : WEEKDAYS[day % 7];
    if (resolution >= DAY) return dayName;
    const length = resolution >= MINUTE ? 5 : resolution >= SECOND ? 8 : 12;
    const timeOfDay = new Date(shifted % DAY).toISOString().slice(11, 11 + length);
    return this.end > DAY ? `${dayName} ${timeOfDay}` : timeOfDay;
  }
}

class Timeline {
  static LANE_HEIGHT = 36;
  static COLUMN_WIDTH = 2;

  /**
   * @param {Run[]} runs
   * @param {{from: number, width: number, clock: Clock}} axis
   */
  constructor(runs, { from, width, clock }) {
    this.runs = runs;
    this.from = from;
    this.until = clock.end;
    this.width = width;
    this.clock = clock;
    this.left = width < 520 ? 0 : 112;
    const hasOutages = runs.some(run => this.outagesOf(run).length > 0);
    this.top = hasOutages ? 20 : 4;
    // Without room at the left, the name of a lane stands above it.
    this.nameHeight = this.left > 0 ? 0 : 15;
    this.lanePitch = this.nameHeight + Timeline.LANE_HEIGHT + 4;
    this.bottom = this.top + runs.length * this.lanePitch - 4;
    this.background = this.drawLanes() + this.drawOutageLabels() + this.drawTicks();
  }

  /** @param {Run} run */
  outagesOf(run) {
    return run.impairments.filter(period => period.isOutage && period.until > this.from);
  }

  /** @param {number} time */
  x(time) {
    const fraction = Math.max(0, Math.min(1, (time - this.from) / (this.until - this.from)));
    return this.left + fraction * (this.width - this.left);
  }

  /** @param {number} x */
  timeAt(x) {
    return this.from + (x - this.left) / (this.width - this.left) * (this.until - this.from);
  }

  /**
   * Returns the mean backlog in each column of the chart.
   * @param {Run} run
   */
  columnMeans(run) {
    const means = Array.from({ length: Math.floor((this.width - this.left) / Timeline.COLUMN_WIDTH) }, () => 0);
    const columnTime = (this.until - this.from) / means.length;
    for (const period of run.backlog.periods(this.from, run.end)) {
      const start = (period.from - this.from) / columnTime;
      const end = Math.min(means.length, (period.until - this.from) / columnTime);
      for (let column = Math.floor(start); column < end; column++) {
        means[column] += period.value * (Math.min(end, column + 1) - Math.max(start, column));
      }
    }
    return means;
  }

  drawLanes() {
    const peaks = this.runs.map(run => run.backlog.peak(this.from));
    const faxHeight = Timeline.LANE_HEIGHT / Math.max(1, ...peaks);
    let svg = '';
    for (const [index, run] of this.runs.entries()) {
      const laneTop = this.top + index * this.lanePitch + this.nameHeight;
      const lane = { x: this.left, y: laneTop, width: this.width - this.left, height: Timeline.LANE_HEIGHT };
      const floor = lane.y + lane.height;
      svg += drawBox(lane, 'lane');
      // One path keeps overlapping outages from looking darker.
      const shading = this.outagesOf(run).map(({ from, until }) =>
        `M${this.x(from)} ${lane.y}h${Math.max(1, this.x(until) - this.x(from))}V${floor}H${this.x(from)}z`);
      if (shading.length > 0) svg += drawPath(shading.join(''), 'outage');
      const means = this.columnMeans(run);
      const steps = means.map((mean, column) =>
        `V${(floor - mean * faxHeight).toFixed(1)}H${(lane.x + lane.width * (column + 1) / means.length).toFixed(1)}`);
      svg += drawPath(`M${lane.x} ${floor}${steps.join('')}V${floor}z`, 'sheet');
      const name = this.runs.length > 1 ? run.name : 'Waiting faxes';
      const peak = `peak ${formatCount(peaks[index])}`;
      if (this.left > 0) {
        svg += drawText({ x: 0, y: lane.y + 15 }, name, { maxWidth: this.left - 8 });
        svg += drawText({ x: 0, y: lane.y + 30 }, peak, { classes: 's', size: 11 });
      } else {
        svg += drawText({ x: 0, y: lane.y - 4 }, `${name}, ${peak}`, { classes: 's', size: 11, maxWidth: this.width });
      }
    }
    return svg;
  }

  /** Names the outages above the chart, longest first, as far as there is room. */
  drawOutageLabels() {
    const outages = this.runs.flatMap(run => this.outagesOf(run));
    outages.sort((first, second) => (second.until - second.from) - (first.until - first.from));
    /** @type {{left: number, right: number}[]} */
    const taken = [];
    const style = { classes: 'alarm', maxWidth: this.width - this.left };
    let svg = '';
    for (const outage of outages.slice(0, 50)) {
      const label = describeImpairment(outage);
      const width = Math.min(style.maxWidth, textWidth(label, style));
      const centre = (this.x(outage.from) + this.x(outage.until)) / 2;
      const left = Math.max(this.left, Math.min(centre - width / 2, this.width - width));
      if (taken.some(other => left < other.right + 12 && other.left < left + width + 12)) continue;
      taken.push({ left, right: left + width });
      svg += drawText({ x: left, y: 13 }, label, style);
    }
    return svg;
  }

  drawTicks() {
    const offset = this.clock.start ?? 0;
    const style = { classes: 's', size: 11 };
    /** @param {number} step */
    const hasRoom = step => this.x(this.from + step) - this.left >= 1.5 * textWidth(this.clock.format(this.until, step), style) + 16;
    const step = TICK_STEPS.find(hasRoom) ?? this.until;
    // Steps of several days count from the first midnight of the run.
    const alignment = Math.min(step, DAY);
    let svg = '';
    for (let time = Math.ceil((this.from + offset) / alignment) * alignment - offset; time <= this.until; time += step) {
      const label = this.clock.format(time, step);
      const width = textWidth(label, style);
      const x = Math.max(this.left, Math.min(this.x(time) - width / 2, this.width - width));
      svg += drawPath(`M${this.x(time)} ${this.bottom}v4`, 'wire') + drawText({ x, y: this.bottom + 17 }, label, style);
    }
    return svg;
  }

  /** @param {number} time */
  draw(time) {
    const x = this.x(time);
    // The line skips any names above the lanes.
    const pieces = this.runs.map((_, index) =>
      `M${x} ${this.top + index * this.lanePitch + this.nameHeight}V${Math.min(this.bottom, this.top + (index + 1) * this.lanePitch)}`);
    const handle = drawPath(pieces.join(''), 'l ink', 2) + `<circle class="f ink" cx="${x}" cy="${this.bottom}" r="4.5"/>`;
    return drawSvg({ width: this.width, height: this.bottom + 22 }, 'Waiting faxes over time', this.background + handle);
  }
}

