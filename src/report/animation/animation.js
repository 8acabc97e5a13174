'use strict';
const part = id => document.getElementById(id);
const data = JSON.parse(part('data').textContent);

// Rows of a flat list, of which each begins with the time since the one before.
function rows(flat, columns) {
  const all = [];
  for (let i = 0, at = 0; i < flat.length; i += columns) {
    at += flat[i];
    all.push([at, ...flat.slice(i + 1, i + columns)]);
  }
  return all;
}

// The number of the last row that is not after an instant.
function last(all, at, column = 0) {
  let low = 0, high = all.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (all[middle][column] <= at) low = middle + 1; else high = middle;
  }
  return low - 1;
}

// Two clocks, the run's and the film's, both in milliseconds.
const beats = rows(data.beats, 2);
beats.reduce((sum, beat) => (beat[1] += sum), 0);
const length = beats.at(-1)[1];
function turned(at, from, to) {
  const number = Math.max(0, Math.min(last(beats, at, from), beats.length - 2));
  const [one, other] = [beats[number], beats[number + 1]];
  const share = Math.min(1, (at - one[from]) / (other[from] - one[from]));
  return one[to] + share * (other[to] - one[to]);
}
const inFilm = at => turned(at, 0, 1);

// What moves: begins, how long, from, to, words, job, by telephone; in the film from, until.
const SEEN = 1700, MOST = 40;
const moves = rows(data.moves, 7).map(it => [...it, inFilm(it[0]), inFilm(it[0] + it[1])]);
const [FROM, TO, WORDS, JOB, PHONE, BEGINS, ENDS] = [2, 3, 4, 5, 6, 7, 8];
// When all that begins no later than each has arrived.
let latest = 0;
const arrived = moves.map(it => (latest = Math.max(latest, it[ENDS])));
const lines = rows(data.lines, 4);
const levels = data.levels.map(flat => rows(flat, 5));
const links = data.links.map(flat => rows(flat, 2));
const words = line => data.words[line[1]].replaceAll('\u0001', line[2]);

let now = 0, at = 0, speed = 1, playing = false, job = 0, server = -1;
let map = null;
let drawn = new Map();

const octets = count => {
  const unit = Math.min(4, Math.floor(Math.log2(Math.max(count, 1)) / 10));
  return (count / 1024 ** unit).toPrecision(3).replace(/e\+3$/, '').replace(/\.0+$/, '') + ' ' + ['B', 'KiB', 'MiB', 'GiB', 'TiB'][unit];
};
const two = number => String(Math.floor(number)).padStart(2, '0');
const clock = at => {
  const seconds = data.clock + at / 1000;
  const day = data.clock || data.until > 86_400_000 ? ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'][Math.floor(seconds / 86_400) % 7] + ' ' : '';
  return `${day}${two(seconds / 3_600 % 24)}:${two(seconds / 60 % 60)}:${two(seconds % 60)}`;
};

// The way on the map from one part to another: both ways to the trunk, without what they share.
function route(from, to, phone) {
  const key = `${from} ${to} ${phone}`;
  if (map.routes.has(key)) return map.routes.get(key);
  const [there, back] = [[...map.ways[phone][from]], [...map.ways[phone][to]]];
  let joint = null;
  while (there.length && back.length && String(there.at(-1)) === String(back.at(-1))) {
    joint = there.pop();
    back.pop();
  }
  const [one, other] = [there.at(-1), back.at(-1)];
  if (joint && !(one && other && (one[0] === other[0] || one[1] === other[1]))) there.push(joint);
  const isThere = map.ways[phone][from].length && map.ways[phone][to].length;
  const points = isThere ? [...there, ...back.reverse()] : [];
  const lengths = points.slice(1).map((point, i) => Math.hypot(point[0] - points[i][0], point[1] - points[i][1]));
  const found = { points, lengths, all: lengths.reduce((sum, one) => sum + one, 0) };
  map.routes.set(key, found);
  return found;
}

function place({ points, lengths, all }, share) {
  let left = share * all;
  for (let i = 0; i < lengths.length; i++) {
    if (left <= lengths[i]) {
      const part = lengths[i] ? left / lengths[i] : 0;
      return points[i].map((from, axis) => from + part * (points[i + 1][axis] - from));
    }
    left -= lengths[i];
  }
  return points.at(-1);
}

function element(name, attributes, text) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
  if (text !== undefined) made.textContent = text;
  return made;
}

function token(it) {
  const way = it[PHONE] ? ' pstn' : ' lan';
  if (it[WORDS]) {
    const text = data.words[it[WORDS]], width = 14 + 7 * text.length;
    const made = element('g', { class: 'token' + way });
    made.append(element('rect', { x: -width / 2, y: -11, width, height: 22, rx: 11 }), element('text', { y: 4 }, text));
    return made;
  }
  const half = Math.max(11, 4 + 4 * String(it[JOB]).length);
  const made = element('g', { class: 'token document' + way });
  const sheet = `M${-half}-14H${half - 6}L${half}-8V14H${-half}Z`;
  made.append(element('path', { d: sheet }), element('text', { y: 5 }, it[JOB] || ''));
  made.addEventListener('click', () => follow(it[JOB]));
  return made;
}

// What is on its way now. What would be too short to be seen is drawn for longer.
function underWay() {
  const shortest = Math.max(SEEN, 600 * speed), found = [];
  const take = it => {
    const end = Math.max(it[ENDS], it[BEGINS] + shortest);
    if (now < end && (job ? it[JOB] === job : speed <= 4 || !it[WORDS])) found.push([it, (now - it[BEGINS]) / (end - it[BEGINS])]);
  };
  for (let i = last(moves, now, BEGINS); i >= 0 && (arrived[i] > now || moves[i][BEGINS] > now - shortest); i--) take(moves[i]);
  return found;
}

// Single faxes, or flows where there are too many.
function drawTokens() {
  const found = underWay(), wanted = new Map();
  if (found.length <= MOST) {
    for (const [it, share] of found) {
      const way = route(it[FROM], it[TO], it[PHONE]);
      if (way.points.length) wanted.set(it, [() => token(it), place(way, share)]);
    }
  } else {
    const flows = new Map();
    for (const [it] of found) {
      const key = `${it[FROM]} ${it[TO]} ${it[PHONE]}`;
      flows.set(key, (flows.get(key) || 0) + 1);
    }
    for (const [key, count] of [...flows].sort((one, other) => other[1] - one[1]).slice(0, MOST)) {
      const [from, to, phone] = key.split(' '), way = route(from, to, phone);
      if (!way.points.length) continue;
      wanted.set(`${key} ${count}`, [() => {
        const made = element('g', {});
        made.append(element('path', { class: 'flow ' + (phone === '1' ? 'pstn' : 'lan'), d: 'M' + way.points.join('L'), 'stroke-width': 3 + 2 * Math.log2(count) }));
        const [x, y] = place(way, 0.5);
        if (count > 1) made.append(element('text', { x, y: y + 4, class: 'b m' }, count));
        return made;
      }, [0, 0]]);
    }
  }
  for (const [key, made] of drawn) if (!wanted.has(key)) { made.remove(); drawn.delete(key); }
  for (const [key, [make, [x, y]]] of wanted) {
    if (!drawn.has(key)) {
      drawn.set(key, make());
      map.tokens.append(drawn.get(key));
    }
    drawn.get(key).setAttribute('transform', `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
  }
}

function drawServers() {
  levels.forEach((all, number) => {
    const row = last(all, at);
    const card = map.servers[number];
    if (row < 0 || card.row === row) return;
    card.row = row;
    const [, busy, waiting, stored, state] = all[row], [most, storage] = data.servers[number], text = data.words[state];
    card.busy.setAttribute('width', card.busy.dataset.full * Math.min(1, busy / (most || 1)));
    card.stored.setAttribute('width', card.stored.dataset.full * Math.min(1, stored / storage));
    card.state.textContent = map.isSmall ? text.slice(0, 1) : text;
    card.all.classList.toggle('failed', text.startsWith('▨'));
    card.all.classList.toggle('short', text.startsWith('▲'));
    const cells = part('servers').tBodies[0].rows[number].cells;
    cells[1].textContent = `${busy} of ${most}`;
    cells[2].textContent = waiting;
    cells[3].textContent = octets(stored);
    cells[3].dataset.octets = stored;
    cells[4].textContent = text;
    card.words = `${data.names[number]}: ${busy} of ${most} lines busy, ${waiting} waiting, ${octets(stored)} of ${octets(storage)} stored${text && ', ' + text}`;
    card.all.firstChild.textContent = card.words;
  });
  map.links.forEach(link => {
    const all = links[link.dataset.link], row = last(all, at);
    const text = row < 0 || !data.words[all[row][1]] ? '' : ' ' + data.words[all[row][1]];
    if (link.textContent === text) return;
    link.textContent = text;
    map.of.querySelectorAll(`[data-lan="${link.dataset.link}"]`).forEach(line => line.classList.toggle('jammed', text !== ''));
  });
}

// What is said: of one job all, otherwise the last few lines; at a high speed only what is marked.
const LINES = 6;
const marks = lines.filter(line => line[3] > 1), plain = lines.filter(line => line[3]);
let ofJob = [], told = null;
function drawStory() {
  const all = job ? ofJob : speed > 4 ? marks : plain;
  const newest = last(all, at);
  // Of what is said of one instant, what matters most.
  let current = all[newest];
  for (let i = newest; i >= 0 && all[i][0] === current[0]; i--) if (all[i][3] > current[3]) current = all[i];
  if (told && told[0] === all && told[1] === newest) return;
  told = [all, newest];
  const shown = job ? all : all.slice(Math.max(0, newest + 1 - LINES), newest + 1);
  part('now').textContent = current ? words(current) : '';
  part('story').replaceChildren(...shown.map(line => {
    const made = document.createElement('button'), time = document.createElement('time');
    time.textContent = clock(line[0]);
    made.append(time, words(line));
    if (line === current) made.setAttribute('aria-current', 'true');
    made.addEventListener('click', () => go(line[0]));
    const row = document.createElement('li');
    row.append(made);
    return row;
  }));
}

function draw() {
  drawServers();
  drawTokens();
  drawStory();
  part('clock').textContent = clock(at);
  part('at').value = now;
  part('at').setAttribute('aria-valuetext', clock(at));
  part('whom').textContent = job ? `Following fax ${job}. ` : server >= 0 ? map.servers[server].words : '';
  part('follow').hidden = !job && server < 0;
}

function show(film, instant = turned(film, 1, 0)) {
  now = Math.max(0, Math.min(film, length));
  at = instant;
  draw();
}

// Goes to an instant of the run, and a little on, so that what begins there is seen.
function go(instant) {
  if (speed > 2) setSpeed(1);
  show(inFilm(instant) + 500);
}

let before = 0;
function play(on) {
  if (on && now >= length) show(0);
  playing = on;
  before = performance.now();
  part('play').textContent = on ? 'Pause' : 'Play';
  if (on) requestAnimationFrame(frame);
}

function frame(time) {
  if (!playing) return;
  const passed = Math.min(100, Math.max(0, time - before));
  before = time;
  show(now + passed * speed);
  if (now >= length) play(false); else requestAnimationFrame(frame);
}

// To the next message or the one before, of the fax that is followed.
function step(on) {
  play(false);
  const here = now - 700, seen = it => (!job || it[JOB] === job);
  const next = on ? moves.find(it => it[BEGINS] > here + 1 && seen(it)) : moves.findLast(it => it[BEGINS] < here - 1 && seen(it));
  if (next) show(next[BEGINS] + 700);
}

function follow(number) {
  job = number;
  ofJob = lines.filter(line => line[2] === job).slice(0, 300);
  choose(-1);
}

function choose(number) {
  server = number;
  map.servers.forEach((card, other) => card.all.classList.toggle('chosen', other === number));
  draw();
}

function setSpeed(wanted) {
  speed = wanted;
  part('speed').value = wanted;
}

// Marks above the slider: a row of each kind, near ones as one.
const KINDS = [[2, '▨', 'failure', 'ink'], [3, '⇄', 'takeover', 'help'], [4, '✕', 'fax rejected or failed', 'bad'], [5, '☒', 'fax lost or duplicated', 'bad']];
function drawMarks() {
  const present = KINDS.filter(([kind]) => marks.some(line => line[3] === kind));
  part('marks').style.height = `${present.length * 17}px`;
  part('legend').replaceChildren(present.length ? 'Click a marker to jump to it: ' : '', ...present.flatMap(([, sign, name, colour], row) => {
    const made = document.createElement('b');
    made.className = colour;
    made.textContent = sign;
    return [row ? ', ' : '', made, ' ' + name];
  }));
  present.forEach(([kind, sign, , colour], row) => {
    const places = new Map();
    for (const line of marks.filter(line => line[3] === kind)) {
      const place = Math.round(inFilm(line[0]) / length * 50);
      places.set(place, [...(places.get(place) || []), line]);
    }
    for (const [, all] of places) {
      const made = document.createElement('button');
      made.textContent = sign;
      made.className = colour;
      made.title = `${clock(all[0][0])} ${words(all[0])}${all.length > 1 ? ` And ${all.length - 1} more.` : ''}`;
      made.tabIndex = -1;
      made.style.left = `${inFilm(all[0][0]) / length * 100}%`;
      made.style.top = `${row * 17}px`;
      made.addEventListener('click', () => go(all[0][0]));
      part('marks').append(made);
    }
  });
}

function toMark(on) {
  const found = on ? marks.find(line => inFilm(line[0]) + 500 > now + 1) : marks.findLast(line => inFilm(line[0]) + 500 < now - 1);
  if (found) go(found[0]);
}

// The widest map that has room.
const maps = [...document.querySelectorAll('#stage .of')].map((of, number) => {
  const svg = of.firstChild;
  const servers = [...svg.querySelectorAll('.server')].map((all, server) => {
    all.addEventListener('click', () => { job = 0; choose(server); });
    return { all, busy: all.querySelector('.busy'), stored: all.querySelector('.stored'), state: all.querySelector('.state'), row: -1 };
  });
  return {
    of, servers, ways: data.maps[number], routes: new Map(), width: svg.viewBox.baseVal.width,
    isSmall: servers.length > 24, tokens: svg.querySelector('.tokens'), links: svg.querySelectorAll('[data-link]'),
  };
});
function fit() {
  const wanted = maps.findLast(one => one.width <= part('stage').clientWidth) || maps[0];
  if (wanted === map) return;
  for (const made of drawn.values()) made.remove();
  drawn = new Map();
  map = wanted;
  for (const one of maps) one.of.hidden = one !== map;
  for (const card of map.servers) card.row = -1;
  choose(server);
}

// A day takes some three minutes.
for (let wanted = 0.5; wanted <= 1 || wanted / 2 < length / 30_000; wanted *= 2) {
  const seconds = Math.round(length / wanted / 1000);
  part('speed').append(new Option(`${wanted}× (${seconds < 120 ? seconds + ' s' : Math.round(seconds / 60) + ' min'})`, wanted));
}
setSpeed(Math.max(1, 2 ** Math.ceil(Math.log2(length / 180_000))));
part('at').max = length;
part('at').addEventListener('input', event => show(+event.target.value));
part('play').addEventListener('click', () => play(!playing));
part('back').addEventListener('click', () => step(false));
part('on').addEventListener('click', () => step(true));
part('before').addEventListener('click', () => toMark(false));
part('after').addEventListener('click', () => toMark(true));
part('speed').addEventListener('change', event => setSpeed(+event.target.value));
part('all').addEventListener('click', () => follow(0));
addEventListener('resize', fit);
addEventListener('keydown', event => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.target.matches('select')) return;
  const isButton = event.target.matches('button, summary, a');
  const keys = { ArrowLeft: () => step(false), ArrowRight: () => step(true), n: () => toMark(true), p: () => toMark(false), Escape: () => follow(0) };
  if (!isButton) keys[' '] = () => play(!playing);
  if (!keys[event.key]) return;
  event.preventDefault();
  keys[event.key]();
});

// The address may end with an instant, in seconds of the run: film.html#59.3
function open() {
  const instant = Math.round(parseFloat(location.hash.slice(1)) * 1000);
  if (!(instant >= 0)) return false;
  play(false);
  show(inFilm(instant), instant);
  return true;
}
addEventListener('hashchange', open);
drawMarks();
fit();
if (!open()) {
  show(0);
  if (!matchMedia('(prefers-reduced-motion: reduce)').matches) play(true);
}
