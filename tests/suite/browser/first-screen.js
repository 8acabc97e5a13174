// Reports a page whose first screen lacks the headline, or its whole first table, strips or first chart.
const SCREEN_HEIGHT = 800;
addEventListener('load', () => {
  const isOnScreen = element => {
    const box = element.getBoundingClientRect();
    return element.checkVisibility() && box.height > 0 && box.bottom <= SCREEN_HEIGHT && box.right <= innerWidth;
  };
  const problems = [];
  if (![...document.querySelectorAll('h1')].some(isOnScreen)) problems.push('no headline');
  const charts = document.querySelectorAll('figure svg[role=img], figure table:has(.bar)');
  const board = document.querySelector('header + .blocks > .table:first-child table');
  const sweep = document.querySelector('header + .blocks > #ranking:first-child:has(+ .table)');
  if (sweep) {
    // Every strip has a mark or a name in it.
    const texts = [...sweep.querySelectorAll('text')].filter(text => text.checkVisibility());
    const strips = texts.filter(text => /^\s*(best$|[✓✗?])/.test(text.textContent.trim()));
    if (strips.length === 0 || !strips.every(isOnScreen)) problems.push('no whole strips');
  } else if (board) {
    if (!isOnScreen(board)) problems.push('no whole table');
  } else if (![...charts].some(isOnScreen)) {
    problems.push('no whole chart');
  }
  parent.postMessage([name, innerWidth, matchMedia('(prefers-color-scheme: dark)').matches, ...problems].join('\n'), '*');
});
