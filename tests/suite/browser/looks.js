// What a reader would stumble over in a page: texts of a picture that lie on each other or stick out, pages
// that are wider than their window, and anything that is loaded from elsewhere.
const wrong = [];
addEventListener('error', event => wrong.push('error: ' + event.message));

// Whether `path` runs through one of the boxes of `cards`, below the top at which arrows end.
function crossesCard(path, cards) {
  for (let length = path.getTotalLength(); length > 0; length -= 16) {
    const { x, y } = path.getPointAtLength(length);
    if (cards.some(card => x > card.x && x < card.x + card.width && y > card.y + 12 && y < card.y + card.height)) return true;
  }
  return false;
}

function checkAnimation() {
  const { runs } = JSON.parse(document.querySelector('#film-data').textContent);
  const panel = document.querySelector('#film .control-panel');
  if (innerWidth <= 640 && getComputedStyle(panel).position !== 'static') wrong.push('the controls can cover a frame');
  document.querySelectorAll('#film .site').forEach((site, index) => {
    const bridges = [...site.querySelectorAll('.bridge')].filter(bridge => bridge.getTotalLength() > 0);
    if (bridges.length !== runs[index].bridges.length) wrong.push('a bridge is not drawn');
    const cards = [...site.querySelectorAll('.server-card > .card')].map(card => card.getBBox());
    for (const arrow of site.querySelectorAll('.arrow'))
      if (crossesCard(arrow, cards)) wrong.push('an arrow crosses a server');
  });
}

addEventListener('load', () => {
  const apart = (a, b) => a.right <= b.left + 1 || b.right <= a.left + 1 || a.bottom <= b.top + 2 || b.bottom <= a.top + 2;
  document.querySelectorAll('details').forEach(details => { details.open = true; });
  // A picture may have parts that are pictures, and signs beside a text have none that stands for them.
  for (const svg of document.querySelectorAll('svg:not(svg svg, [aria-hidden])')) {
    const name = svg.querySelector('title')?.textContent;
    if (!name) wrong.push('a picture without a text that stands for it');
    const frame = svg.getBoundingClientRect();
    const texts = [...svg.querySelectorAll('text')].filter(text => text.textContent.trim());
    if (!texts.length) wrong.push(name + ': no text');
    // Some are left out where a picture is narrow.
    const boxes = texts.map(text => text.getBoundingClientRect());
    boxes.forEach((box, i) => {
      if (!box.width) return;
      const words = texts[i].textContent;
      if (box.left < frame.left - 1 || box.right > frame.right + 1 || box.top < frame.top - 1 || box.bottom > frame.bottom + 1)
        wrong.push(name + ': clipped: ' + words);
      for (let j = i + 1; j < boxes.length; j++)
        if (boxes[j].width && !apart(box, boxes[j])) wrong.push(name + ': ' + words + ' lies on ' + texts[j].textContent);
    });
  }
  if (document.querySelector('#film')) checkAnimation();
  const width = document.documentElement.scrollWidth;
  if (width > innerWidth + 1) wrong.push('the page is ' + width + ' px wide in ' + innerWidth);
  for (const entry of performance.getEntriesByType('resource'))
    wrong.push('loaded: ' + entry.name);
  parent.postMessage([name, innerWidth, matchMedia('(prefers-color-scheme: dark)').matches, ...wrong].join('\n'), '*');
});
