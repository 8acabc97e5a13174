// Uses an animation as a reader does, and writes down what is drawn. MOMENTS are seconds of the run.
(async () => {
  const find = selector => document.querySelector(selector);
  const findAll = (selector, root = document) => [...root.querySelectorAll(selector)];
  const wait = time => new Promise(done => setTimeout(done, time));
  const position = () => Number(find('.timeline').getAttribute('aria-valuenow'));
  const number = element => Number(element?.textContent.replace(/\D/g, '') ?? 0);

  function readCard(card) {
    return {
      waiting: number(card.querySelector('.count')),
      sheets: findAll('.sheet', card).length,
      isStopped: card.querySelector('.down:not(.slot)') !== null,
      slots: findAll('.slot', card).map(slot => ({ kind: slot.classList[1], tooltip: slot.textContent })),
    };
  }

  function readFrame(frame) {
    return {
      name: frame.querySelector('h3').firstChild.textContent.trim(),
      summary: frame.querySelector('.now').textContent,
      cards: findAll('.server-card', frame).map(readCard),
      outside: number(frame.querySelector('.at-clients .count')) + number(frame.querySelector('.at-callers .count')),
      outsideOwners: findAll('.owner', frame).map(label => label.textContent),
      arcs: findAll('.arc', frame).length,
      messages: findAll('.message', frame).length,
    };
  }

  async function goTo(seconds) {
    const hasChanged = new Promise(done => addEventListener('hashchange', done, { once: true }));
    location.hash = seconds;
    await hasChanged;
  }

  const seen = { moments: [], steps: [] };
  seen.openedAt = position();
  seen.opening = findAll('.frame').map(readFrame);
  seen.faxesPerSheet = number(find('#film .legend li')) || 1;
  await wait(300);
  seen.isPaused = position() === seen.openedAt;

  while (find('.next') && seen.steps.at(-1)?.at !== position()) {
    seen.steps.push({ at: position(), frame: readFrame(find('.frame')) });
    find('.next').click();
  }
  for (const seconds of MOMENTS) {
    await goTo(seconds);
    seen.moments.push(findAll('.frame').map(readFrame));
  }

  await goTo('1.5');
  const picture = find('.site').innerHTML;
  find('.play').click();
  await wait(500);
  find('.play').click();
  const stoppedAt = position();
  await wait(200);
  seen.playsAndPauses = stoppedAt > 1.5 && position() === stoppedAt;

  const chart = find('.timeline .lane').getBoundingClientRect();
  find('.timeline').dispatchEvent(new PointerEvent('pointerdown', { buttons: 1, clientX: chart.left + chart.width / 2 }));
  seen.middle = position();
  await goTo('1.50');
  seen.dependsOnlyOnTime = find('.site').innerHTML === picture;

  // The test fails on any console message, and so on a failed assertion.
  const mark = find('#outage svg a[href^="#"]');
  mark?.focus();
  mark?.dispatchEvent(new MouseEvent('click', { bubbles: true, cancelable: true }));
  await wait(100);
  console.assert(document.activeElement === find('.timeline'), 'the slider lacks the focus');
  const [first, last] = ['min', 'max'].map(end => Number(find('.timeline').getAttribute(`aria-value${end}`)));
  const page = (last - first) / 10;
  for (const [key, expected] of Object.entries({ Home: first, PageUp: first + page, End: last, PageDown: last - page })) {
    const scrolls = document.activeElement.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true }));
    console.assert(!scrolls && Math.abs(position() - expected) < 0.01, `${key} leads to ${position()} s, not ${expected} s`);
  }

  const output = document.createElement('pre');
  output.id = 'seen';
  output.textContent = JSON.stringify(seen);
  document.body.append(output);
})();
