// Draws what happened to several things over the same time: one lane for each.
import { duration } from './units.js';

const SVG = 'http://www.w3.org/2000/svg';

/**
 * Replaces the content of an <svg>. All texts are set as texts.
 *
 * from, to: milliseconds, the ends of the time axis; 0 is where the story begins
 * lanes: [{name, bars: [{from, to, kind}]}], kind being a class of style.css
 * marks: [milliseconds] of vertical lines through all lanes
 */
export function drawLanes(svg, { from, to, lanes, marks }) {
  const width = Math.max(320, Math.min(1040, svg.parentElement.clientWidth - 28));
  const left = 92, right = 16, row = 26, top = 14;
  const x = ms => left + (Math.min(Math.max(ms, from), to) - from) / (to - from) * (width - left - right);
  const bottom = top + lanes.length * row;
  const parts = [];
  const add = (tag, attributes, text) => {
    const part = document.createElementNS(SVG, tag);
    for (const [name, value] of Object.entries(attributes)) part.setAttribute(name, value);
    if (text !== undefined) part.textContent = text;
    parts.push(part);
  };
  for (const ms of marks) add('line', { class: 'mark', x1: x(ms), x2: x(ms), y1: 2, y2: bottom });
  lanes.forEach((lane, index) => {
    const y = top + index * row;
    add('text', { class: 'soft', x: 0, y: y + 4 }, lane.name);
    add('rect', { class: 'line', x: x(from), y: y - 1, width: x(to) - x(from), height: 2 });
    for (const bar of lane.bars) {
      const length = Math.max(3, x(bar.to) - x(bar.from));
      add('rect', { class: bar.kind, x: x(bar.from), y: y - 5, width: length, height: 10, rx: Math.min(5, length / 2) });
    }
  });
  const step = niceStep((to - from) / (width < 600 ? 3 : 7));
  for (let ms = Math.ceil(from / step) * step; ms <= to; ms += step) {
    const anchor = x(ms) > width - 40 ? 'end' : 'middle';
    add('text', { class: 'soft', x: x(ms), y: bottom + 12, 'text-anchor': anchor }, duration(ms));
  }
  svg.setAttribute('viewBox', `0 0 ${width} ${bottom + 18}`);
  svg.replaceChildren(...parts);
}

/** The next of 1, 2, 5, 10, 20, 50, ... */
function niceStep(least) {
  const power = 10 ** Math.floor(Math.log10(Math.max(1, least)));
  return [1, 2, 5, 10].map(factor => factor * power).find(step => step >= least);
}
