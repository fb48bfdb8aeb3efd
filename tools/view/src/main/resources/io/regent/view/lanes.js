// A timeline with a lane for each stage, broker or outage. It has the markup of LaneChart, which draws the reports.
import { make } from './dom.js';
import { duration } from './units.js';

/** The time shown before the fault and after the last event, as shares of the time between them. */
const LEAD_IN = 0.1, LEAD_OUT = 0.2;
const SHORTEST_AXIS_MS = 100;
/** As a share of the width: one pixel on a phone. */
const SHORTEST_BAR = 0.005;
/** A phone shows every second tick. */
const MAX_TICKS = 5;
const MIDDLE_PX = 10;
/** By the classes of style.css. The thickness repeats the colour's meaning for colour-blind readers. */
const HEIGHTS_PX = { line: 1, serves: 4, returns: 4, dead: 8, rules: 12, waits: 12 };

const percent = share => `${(share * 100).toFixed(2)}%`;
const row = (name, drawing, figure) =>
  make('div', { class: 'lane' }, make('span', {}, name), make('svg', { 'aria-hidden': true }, drawing), make('span', {}, figure));

function rect(kind, from, to) {
  const height = HEIGHTS_PX[kind];
  return from < to && make('rect', { class: kind, x: percent(from), width: percent(Math.max(SHORTEST_BAR, to - from)), y: MIDDLE_PX - height / 2, height, rx: height / 3 });
}

/** Rounds up to 1, 2, 5, 10, 20, 50, ... days, hours, minutes or milliseconds. */
function tickStep(leastMs) {
  const unit = [86400000, 3600000, 60000, 1].find(ms => leastMs > ms / 2);
  const power = unit * 10 ** Math.floor(Math.log10(Math.max(1, leastMs / unit)));
  return [1, 2, 5, 10].map(factor => factor * power).find(step => step >= leastMs);
}

/**
 * Returns the rows of a chart. Times are milliseconds since the fault.
 *
 * stages: [{name, ms}], each drawn with a line through the lanes below it
 * lanes: [{name, bars: [{from, to, kind}]}]. Either end of a bar may be infinite, and later bars cover earlier ones
 */
export function chart(lastMs, stages, lanes) {
  const spanMs = Math.max(SHORTEST_AXIS_MS, lastMs), from = -LEAD_IN * spanMs, to = (1 + LEAD_OUT) * spanMs, step = tickStep(to / MAX_TICKS);
  const share = ms => Math.min(1, Math.max(0, (ms - from) / (to - from))), x = ms => percent(share(ms));
  const line = (ms, y1) => make('line', { class: 'mark', x1: x(ms), x2: x(ms), y1, y2: '100%' });
  const lines = above => above.map(({ ms }) => line(ms, 0));
  const ticks = Array.from({ length: Math.floor(to / step) + 1 }, (_, tick) =>
    make('text', { class: tick % 2 === 0 ? 'soft' : 'soft wide', x: x(tick * step), y: '90%' }, duration(tick * step)));
  return [
    stages.map(({ name, ms }, index) => row(name,
      [rect('line', 0, 1), lines(stages.slice(0, index)), line(ms, MIDDLE_PX), make('circle', { cx: x(ms), cy: MIDDLE_PX, r: 4 })], duration(ms))),
    lanes.map(({ name, bars }) => row(name, [bars.map(bar => rect(bar.kind, share(bar.from), share(bar.to))), lines(stages)])),
    row('', ticks)];
}
