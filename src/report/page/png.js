// Saves a picture as PNG, at three times its size, on white.
for (const link of document.querySelectorAll('a.png')) link.onclick = () => {
  const drawn = link.closest('figure').querySelector('svg[role=img]'), above = +drawn.querySelector('.head')?.dataset.above;
  // What is for dark surroundings goes.
  const plain = text => text.replace(/@media[^<]*?}}/g, '');
  let [width, height] = ['width', 'height'].map(name => +drawn.getAttribute(name)), text = plain(new XMLSerializer().serializeToString(drawn));
  if (above) {
    [width, height] = [width + 20, height + above + 20];
    const looks = document.querySelector('style').textContent, signs = document.querySelector('#out')?.outerHTML ?? '';
    text = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="-10 ${-above - 10} ${width} ${height}" width="${width}" height="${height}">` +
      `<style>${plain(looks)}</style>${signs}${text}</svg>`;
  }
  // The axis of a study's chart leaves the name of the metric to its heading.
  const headings = drawn.matches('.figure') ? [...link.closest('figure').querySelectorAll('h2, h2+p')] : [];
  const headingHeight = headings.length * 20;
  const image = new Image(), canvas = document.createElement('canvas');
  image.onload = () => {
    Object.assign(canvas, { width: width * 3, height: (headingHeight + height) * 3 });
    const pen = canvas.getContext('2d');
    pen.fillStyle = '#fff';
    pen.fillRect(0, 0, canvas.width, canvas.height);
    pen.drawImage(image, 0, headingHeight * 3, canvas.width, height * 3);
    headings.forEach((heading, line) => {
      Object.assign(pen, { fillStyle: '#000', font: line ? '36px sans-serif' : 'bold 42px sans-serif' });
      pen.fillText(heading.textContent, 12, 48 + line * 56, canvas.width - 24);
    });
    const save = document.createElement('a');
    save.href = canvas.toDataURL('image/png');
    save.download = link.getAttribute('href').replace('charts/', '').replace('.svg', '.png');
    save.click();
  };
  image.src = 'data:image/svg+xml,' + encodeURIComponent(text);
  return false;
};
