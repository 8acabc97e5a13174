// Reports a page whose first screen lacks the headline, or its whole scoreboard, strips or first chart.
const SCREEN_HEIGHT = 800;
addEventListener('load', () => {
  const isOnScreen = element => {
    const box = element.getBoundingClientRect();
    return element.checkVisibility() && box.height > 0 && box.bottom <= SCREEN_HEIGHT && box.right <= innerWidth;
  };
  const problems = [];
  if (![...document.querySelectorAll('h1')].some(isOnScreen)) problems.push('no headline');
  // Two pages draw their chart as a table with bars or shaded cells.
  const charts = document.querySelectorAll('figure svg[role=img], figure table:has(.bar, .cell)');
  const board = document.querySelector('.board table');
  // A sweep has its ranking as a chart, and no scoreboard.
  const sweep = board ? null : document.querySelector('figure:has(a[href="charts/ranking.svg"]):has(a[href="data/summary.csv"])');
  if (sweep) {
    // Every strip has a mark or a name in it.
    const texts = [...sweep.querySelectorAll('text')].filter(text => text.checkVisibility());
    const strips = texts.filter(text => /^\s*(best$|[✓✗?])/.test(text.textContent.trim()));
    if (strips.length === 0 || !strips.every(isOnScreen)) problems.push('no whole strips');
  } else if (board) {
    if (!isOnScreen(board)) problems.push('no whole scoreboard');
  } else if (![...charts].some(isOnScreen)) {
    problems.push('no whole chart');
  }
  parent.postMessage([name, innerWidth, matchMedia('(prefers-color-scheme: dark)').matches, ...problems].join('\n'), '*');
});
