// Numbers, sizes and times in units that people read.

export const number = value => value.toLocaleString('en');
export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? '' : 's'}`;
export const list = ids => ids.length === 0 ? 'none' : ids.join(', ');
export const brokersText = ids => `broker${ids.length === 1 ? '' : 's'} ${list(ids)}`;
export const asSentence = clause => `${clause[0].toUpperCase()}${clause.slice(1)}.`;

const rounded = value => value.toLocaleString('en', { maximumSignificantDigits: 3 });

/** In powers of 1000, as the commands print them. */
export function bytes(value) {
  const units = ['B', 'kB', 'MB', 'GB', 'TB', 'PB', 'EB'];
  let unit = 0;
  for (; value >= 999.5 && unit < units.length - 1; unit++) value /= 1000;
  return `${unit === 0 ? Math.round(value) : rounded(value)} ${units[unit]}`;
}

export const byteRate = value => `${bytes(value)}/s`;
export const rate = value => `${number(value < 10 ? Math.ceil(value * 10) / 10 : Math.round(value))}/s`;

/** To the second. */
export function span(ms) {
  const seconds = Math.max(0, Math.round(ms / 1000)), minutes = Math.round(seconds / 60), hours = Math.floor(minutes / 60);
  if (seconds < 120) return `${seconds} s`;
  if (minutes < 120) return `${minutes} min`;
  return hours >= 48 ? `${rounded(hours / 24)} days` : minutes % 60 === 0 ? `${hours} h` : `${hours} h ${minutes % 60} min`;
}

/** To the millisecond if it is short. */
export function duration(ms) {
  if (Math.abs(ms) < 1000) return `${Math.round(ms)} ms`;
  return ms < 120000 ? `${(ms / 1000).toLocaleString('en', { maximumFractionDigits: 1 })} s` : span(ms);
}

/** The local time of day, with the date unless it is today. */
export function clock(ms) {
  const date = new Date(ms), time = date.toLocaleTimeString('en-GB');
  return date.toDateString() === new Date().toDateString() ? time : `${date.toLocaleDateString('en-GB', { dateStyle: 'medium' })} ${time}`;
}

export const exactClock = ms => `${clock(ms)}.${String(ms % 1000).padStart(3, '0')}`;
