// Reports a page whose first screen lacks the headline or a whole chart.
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
  if (![...charts].some(isOnScreen)) problems.push('no whole chart');
  parent.postMessage([name, innerWidth, matchMedia('(prefers-color-scheme: dark)').matches, ...problems].join('\n'), '*');
});
