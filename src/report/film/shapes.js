// Writes SVG elements as text. Lengths are pixels. svg.css and film.css have the classes.

/**
 * @typedef {{x: number, y: number, width: number, height: number}} Box
 * @typedef {{x: number, y: number}} Point
 * @typedef {{classes?: string, size?: number, maxWidth?: number}} TextStyle
 */

const FONT = "ui-sans-serif,system-ui,'DejaVu Sans',sans-serif";
const MIN_FONT_SIZE = 9;
const measuringContext = /** @type {CanvasRenderingContext2D} */ (document.createElement('canvas').getContext('2d'));

/** @param {string} text */
function escapeMarkup(text) {
  return text.replace(/[&<>"]/g, character => `&#${character.charCodeAt(0)};`);
}

/** @param {number} count */
function formatCount(count) {
  return count.toLocaleString('en');
}

/**
 * @param {string} text
 * @param {TextStyle} style
 */
function textWidth(text, { classes = '', size = 12 } = {}) {
  const isBold = /\b(b|alarm)\b/.test(classes);
  measuringContext.font = `${isBold ? 650 : 400} ${size}px ${FONT}`;
  return measuringContext.measureText(text).width;
}

/**
 * Draws `text` at `point`. A text that exceeds its `maxWidth` gets a smaller font, and then loses its end.
 * A number is squeezed instead, so that it stays exact.
 * @param {Point} point
 * @param {string} text
 * @param {TextStyle} style
 */
function drawText({ x, y }, text, { classes = '', size = 12, maxWidth = Infinity } = {}) {
  const isNumber = /^[\d,]+$/.test(text);
  const smallestSize = isNumber ? MIN_FONT_SIZE : Math.max(MIN_FONT_SIZE, size - 2);
  const style = { classes, size };
  while (style.size > smallestSize && textWidth(text, style) > maxWidth) style.size -= 1;
  let shown = text;
  const characters = [...text];
  while (!isNumber && characters.length > 1 && textWidth(shown, style) > maxWidth) {
    characters.pop();
    shown = characters.join('') + '…';
  }
  const squeeze = textWidth(shown, style) > maxWidth ? ` textLength="${maxWidth}" lengthAdjust="spacingAndGlyphs"` : '';
  return `<text x="${x}" y="${y}" class="${classes}" style="font-size:${style.size}px"${squeeze}>${escapeMarkup(shown)}</text>`;
}

/**
 * Draws `text` on a plate, which hides any line that passes behind it.
 * @param {Point} point
 * @param {string} text
 * @param {TextStyle} style
 */
function drawPlatedText(point, text, style) {
  const { classes = '', size = 12, maxWidth = Infinity } = style;
  const width = Math.min(maxWidth, textWidth(text, style));
  const left = classes.split(' ').includes('e') ? point.x - width : point.x;
  return drawBox({ x: left - 2, y: point.y - size + 2, width: width + 4, height: size + 1 }, 'plate') + drawText(point, text, style);
}

/**
 * @param {Box} box
 * @param {string} classes
 */
function drawBox({ x, y, width, height }, classes, radius = 0, tooltip = '') {
  const title = tooltip && `<title>${escapeMarkup(tooltip)}</title>`;
  return `<rect x="${x}" y="${y}" width="${width}" height="${height}" rx="${radius}" class="${classes}">${title}</rect>`;
}

/**
 * @param {string} commands
 * @param {string} classes
 */
function drawPath(commands, classes, strokeWidth = 0) {
  return `<path d="${commands}" class="${classes}"${strokeWidth ? ` stroke-width="${strokeWidth}"` : ''}/>`;
}

/**
 * Draws a vertical arrowhead. It points down if `length` is positive.
 * @param {Point} tip
 * @param {number} length
 * @param {string} colour
 */
function drawArrowhead(tip, length, colour) {
  const halfWidth = Math.abs(length) / 2;
  return drawPath(`M${tip.x} ${tip.y}l${-halfWidth} ${-length}h${2 * halfWidth}z`, `f ${colour}`);
}

/**
 * Draws a rounded label around `centre`, moved sideways if needed to stay within `limit`.
 * @param {Point} centre
 * @param {string} label
 * @param {{maxWidth: number, limit: number}} room
 */
function drawChip(centre, label, { maxWidth, limit }) {
  const width = Math.min(maxWidth, textWidth(label) + 16);
  const x = Math.max(1, Math.min(centre.x - width / 2, limit - width - 1));
  return drawBox({ x, y: centre.y - 10, width, height: 20 }, 'card', 10) +
    drawText({ x: x + width / 2, y: centre.y + 4 }, label, { classes: 'm', maxWidth: width - 8 });
}

/**
 * @param {{width: number, height: number}} size
 * @param {string} description
 * @param {string} content
 */
function drawSvg({ width, height }, description, content) {
  return `<svg class="p" role="img" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}">` +
    `<title>${escapeMarkup(description)}</title>${content}</svg>`;
}

