// Uses a film as a user does, and writes down what is seen.
(async () => {
  const find = selector => document.querySelector(selector);
  const all = selector => [...document.querySelectorAll(selector)];
  const wait = time => new Promise(done => setTimeout(done, time));
  const seen = { levels: [], most: 0 };

  const begun = +find('#at').value;
  await wait(500);
  const later = +find('#at').value;
  find('#play').click();
  await wait(100);
  const stopped = +find('#at').value;
  await wait(100);
  seen.plays = later > begun && +find('#at').value === stopped;

  for (const instant of INSTANTS) {
    const there = new Promise(done => addEventListener('hashchange', done, { once: true }));
    if (location.hash !== '#' + instant / 1000) {
      location.hash = instant / 1000;
      await there;
    }
    seen.levels.push(all('#servers tbody tr').map(row =>
      [parseInt(row.cells[1].textContent), +row.cells[2].textContent, +row.cells[3].dataset.octets]));
  }

  all('#marks button').find(mark => mark.title.includes(' over to ')).click();
  seen.takeover = find('#now').textContent;
  const fax = find('.of:not([hidden]) .document');
  seen.followed = +fax.textContent;
  fax.dispatchEvent(new MouseEvent('click'));
  seen.story = all('#story li').map(line => line.textContent);
  find('#all').click();

  find('.of:not([hidden]) .server').dispatchEvent(new MouseEvent('click'));
  seen.server = find('#whom').textContent;

  const slider = find('#at');
  find('#speed').value = all('#speed option').at(-1).value;
  find('#speed').dispatchEvent(new Event('change'));
  for (let part = 0; part <= 100; part++) {
    slider.value = slider.max * part / 100;
    slider.dispatchEvent(new Event('input'));
    seen.most = Math.max(seen.most, find('.of:not([hidden]) .tokens').childElementCount);
  }

  const said = document.createElement('pre');
  said.id = 'seen';
  said.textContent = JSON.stringify(seen);
  document.body.append(said);
})();
