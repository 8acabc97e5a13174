// Connects the frames to the controls. An address such as film.html#7300 opens that second of the run.

/** Two sites stand side by side if each gets this width, and has wide cards. */
const MIN_FRAME_WIDTH = 400;
const FRAME_GAP = 48;
const SPEEDS = [1, 2, 5, 10, 20, 60, 180, 600, 1800, 7200, 28800];
/** The real time for which playing rests on a message, and the longest wait for the next. */
const MESSAGE_REST = 1800;
const MAX_MESSAGE_WAIT = 2500;
/** The part of the run by which Page Up and Page Down move. */
const PAGE_FRACTION = 0.1;

const HATCHING = '<svg width="0" height="0" style="position:absolute" aria-hidden="true">' +
  '<pattern id="film-hatching" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">' +
  '<rect width="6" height="6" class="plate"/><rect width="1.5" height="6" class="f bad" opacity=".6"/></pattern></svg>';

/**
 * @param {string} selector
 * @returns {HTMLElement[]}
 */
function findAll(selector) {
  return [...document.querySelectorAll(selector)].filter(element => element instanceof HTMLElement);
}

/** @param {string} name */
function control(name) {
  return findAll(`#film .${name}`)[0];
}

/**
 * Returns the legend for the kinds of lines that occur in `runs`, as HTML.
 * @param {Run[]} runs
 * @param {number} faxesPerSheet
 */
function renderLegend(runs, faxesPerSheet) {
  const kinds = new Set(['sheet', 'idle']);
  for (const run of runs) {
    if (run.impairments.some(period => period.stopsCalls)) kinds.add('down');
    for (const [index, server] of run.servers.entries()) {
      for (const [, code, , home] of server.lines.flatMap(line => line.rows)) {
        const kind = LINE_KINDS[code];
        kinds.add(kind === 'handover' || (kind === 'own' && home !== index) ? 'peer' : kind);
      }
    }
  }
  const labels = {
    sheet: faxesPerSheet > 1 ? `${formatCount(faxesPerSheet)} waiting faxes` : 'a waiting fax',
    own: 'own fax',
    peer: 'for a peer',
    incoming: 'incoming',
    overhead: 'busy without a fax',
    idle: 'idle line',
    down: 'down',
  };
  let html = '';
  for (const [kind, label] of Object.entries(labels)) {
    const box = kind === 'sheet' ? { x: 0, y: 2, width: 14, height: 6 } : { x: 0, y: 0, width: 14, height: 10 };
    if (kinds.has(kind)) html += `<li><svg aria-hidden="true">${drawBox(box, kind, 1.5)}</svg>${label}</li>`;
  }
  return html;
}

class Player {
  /** @param {{from: number, opening: [number, number] | null, runs: RunData[]}} data */
  constructor(data) {
    this.runs = data.runs.map(decodeRun);
    this.from = data.from;
    this.clock = new Clock(this.runs);
    const { messages, captions } = this.runs[0];
    const stepTimes = messages.length > 0 ? [...messages.map(message => message.start), ...captions.map(([time]) => time)] : [];
    /** The moments at which a message is sent or a caption appears. */
    this.steps = [...new Set(stepTimes)].sort((first, second) => first - second);
    this.opening = messages[0]?.start ?? mostTellingMoment(this.runs, data.opening ?? [this.from, Infinity]);
    this.time = this.opening;
    /** @type {SiteLayout[]} */
    this.layouts = [];
    this.timeline = this.layOut();
    this.speed = /** @type {HTMLSelectElement} */ (control('speed'));
    this.isPlaying = false;
    /** The real times of the last frame, and until which playing rests. */
    this.lastTick = 0;
    this.restUntil = 0;
  }

  /** Fits the frames to the page, and returns a timeline of its width. */
  layOut() {
    const width = control('frames').clientWidth || 2 * MIN_FRAME_WIDTH + FRAME_GAP;
    const halfWidth = Math.floor((width - FRAME_GAP) / 2);
    const fitsHalf = this.runs.every(run => run.servers.length <= MAX_WRAPPED_WIDE_CARDS);
    const isSideBySide = this.runs.length === 2 && halfWidth >= MIN_FRAME_WIDTH && fitsHalf;
    control('frames').classList.toggle('side-by-side', isSideBySide);
    const frameWidth = isSideBySide ? halfWidth : width;
    const scale = choosePileScale(this.runs, frameWidth);
    this.layouts = this.runs.map(run => layOutSite(run, frameWidth, scale));
    control('legend').innerHTML = renderLegend(this.runs, scale.faxesPerSheet);
    return new Timeline(this.runs, { from: this.from, width, clock: this.clock });
  }

  /** @param {number} time */
  show(time) {
    this.time = Math.max(this.from, Math.min(time, this.clock.end));
    const summaries = findAll('#film .now');
    const sites = findAll('#film .site');
    for (const [index, run] of this.runs.entries()) {
      const frame = new Frame(run, this.layouts[index], this.time);
      summaries[index].classList.toggle('caption', this.steps.length > 0);
      summaries[index].innerHTML = frame.summary();
      sites[index].innerHTML = frame.draw();
    }
    const label = this.clock.format(this.time, this.steps.length > 0 ? 1 : SECOND);
    control('clock').textContent = label;
    control('timeline').innerHTML = this.timeline.draw(this.time);
    control('timeline').setAttribute('aria-valuenow', String(Math.round(this.time) / SECOND));
    control('timeline').setAttribute('aria-valuetext', label);
  }

  /** @param {boolean} isPlaying */
  setPlaying(isPlaying) {
    const wasPlaying = this.isPlaying;
    this.isPlaying = isPlaying;
    control('play').textContent = isPlaying ? 'Pause' : 'Play';
    if (!isPlaying || wasPlaying) return;
    if (this.time >= this.clock.end) this.show(this.from);
    else if (this.time === this.opening && this.steps.length === 0) this.show(this.startOfBuildUp());
    this.lastTick = performance.now();
    requestAnimationFrame(now => this.tick(now));
  }

  /** Returns a moment shortly before the backlog of the opening frame began to grow. */
  startOfBuildUp() {
    const backlog = Track.sum(this.runs.map(run => run.backlog));
    const calmLevel = backlog.rowAt(this.opening)[1] / 10;
    const lastCalm = backlog.periods(this.from, this.opening).findLast(period => period.value <= calmLevel);
    return (lastCalm?.until ?? this.from) - 2 * SECOND * Number(this.speed.value);
  }

  /** @param {number} now */
  tick(now) {
    if (!this.isPlaying) return;
    const elapsed = Math.max(0, Math.min(100, now - this.lastTick));
    this.lastTick = now;
    if (now >= this.restUntil) {
      const nextStep = this.steps.find(step => step > this.time) ?? this.clock.end;
      const gap = nextStep - (this.steps.findLast(step => step <= this.time) ?? this.from);
      const speed = Math.max(Number(this.speed.value), this.steps.length > 0 ? gap / MAX_MESSAGE_WAIT : 0);
      this.show(Math.min(nextStep, this.time + elapsed * speed));
      if (this.time === nextStep) this.restUntil = now + MESSAGE_REST;
    }
    if (this.time >= this.clock.end) this.setPlaying(false);
    else requestAnimationFrame(next => this.tick(next));
  }

  /**
   * Pauses at the next or the previous message. Without messages, it moves by a small part of the run.
   * @param {1 | -1} direction
   */
  step(direction) {
    this.setPlaying(false);
    if (this.steps.length === 0) return this.show(this.time + direction * (this.clock.end - this.from) / 500);
    const step = direction > 0 ? this.steps.find(time => time > this.time) : this.steps.findLast(time => time < this.time);
    this.show(step ?? this.time);
  }

  /** @param {number} time */
  pauseAt(time) {
    this.setPlaying(false);
    this.show(Math.round(time));
  }

  /** @param {PointerEvent} event */
  drag(event) {
    if (event.buttons !== 1) return;
    if (event.type === 'pointerdown' && event.isTrusted) control('timeline').setPointerCapture(event.pointerId);
    this.pauseAt(this.timeline.timeAt(event.clientX - control('timeline').getBoundingClientRect().left));
  }

  /** @param {KeyboardEvent} event */
  onKey(event) {
    const isOnSlider = event.target === control('timeline');
    if (event.altKey || event.ctrlKey || event.metaKey || event.target === this.speed) return;
    const page = PAGE_FRACTION * (this.clock.end - this.from);
    if (event.key === 'ArrowRight') this.step(1);
    else if (event.key === 'ArrowLeft') this.step(-1);
    else if (event.key === 'PageUp') this.pauseAt(this.time + page);
    else if (event.key === 'PageDown') this.pauseAt(this.time - page);
    else if (event.key === 'Home') this.pauseAt(this.from);
    else if (event.key === 'End') this.pauseAt(this.clock.end);
    else if (event.key === ' ' && isOnSlider) this.setPlaying(!this.isPlaying);
    else return;
    event.preventDefault();
  }

  /** Shows the moment that the address names and gives the slider the focus, or else keeps the present moment. */
  followAddress() {
    if (!/^#\d+(\.\d+)?$/.test(location.hash)) return this.show(this.time);
    this.pauseAt(Number(location.hash.slice(1)) * SECOND);
    control('timeline').focus({ preventScroll: true });
  }

  /** Offers the speeds at which the run takes from a few seconds to an hour, and selects about three minutes. */
  offerSpeeds() {
    const length = this.clock.end - this.from;
    const usual = SPEEDS.find(speed => length / speed <= 3 * MINUTE) ?? SPEEDS[SPEEDS.length - 1];
    const position = SPEEDS.indexOf(usual);
    for (const speed of SPEEDS.slice(Math.max(0, position - 3), position + 3)) {
      this.speed.append(new Option(`${formatCount(speed)}×`, String(speed), false, speed === usual));
    }
    this.speed.hidden = this.steps.length > 0;
  }

  start() {
    this.offerSpeeds();
    control('timeline').setAttribute('aria-valuemin', String(this.from / SECOND));
    control('timeline').setAttribute('aria-valuemax', String(this.clock.end / SECOND));
    control('timeline').addEventListener('pointerdown', event => this.drag(event));
    control('timeline').addEventListener('pointermove', event => this.drag(event));
    control('play').addEventListener('click', () => this.setPlaying(!this.isPlaying));
    control('previous')?.addEventListener('click', () => this.step(-1));
    control('next')?.addEventListener('click', () => this.step(1));
    findAll('#film')[0].addEventListener('keydown', event => this.onKey(event));
    addEventListener('hashchange', () => this.followAddress());
    for (const mark of document.querySelectorAll('#outage svg a')) {
      mark.addEventListener('click', () => {
        // The address does not change if the same mark is selected again.
        setTimeout(() => this.followAddress());
        findAll('#film')[0].scrollIntoView();
      });
    }
    new ResizeObserver(() => {
      if (control('frames').clientWidth === this.timeline.width) return;
      // Drawing changes the observed height, which the observer itself must not do.
      setTimeout(() => {
        this.timeline = this.layOut();
        this.show(this.time);
      });
    }).observe(control('frames'));
    this.followAddress();
  }
}

for (const element of findAll('#film, .film-figure')) element.hidden = false;
for (const element of findAll('.film-fallback')) element.hidden = true;
findAll('#film')[0].insertAdjacentHTML('afterbegin', HATCHING);
new Player(JSON.parse(findAll('#film-data')[0].textContent ?? '')).start();
