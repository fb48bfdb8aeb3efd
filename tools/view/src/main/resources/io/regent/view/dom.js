// Builds and updates elements. Every string passes through text(), so data from the cluster is never markup.

/** Characters that show nothing, or change how their neighbours are shown. */
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
/** A longer name may not fit into a line of a phone, and is the only kind of word that may break. */
const SHORT_NAME = 32;
const SVG_TAGS = ['svg', 'rect', 'line', 'circle', 'text'];

export const byId = id => document.getElementById(id);

const escaped = character => `\\u{${character.codePointAt(0).toString(16).toUpperCase()}}`;
const text = value => document.createTextNode(String(value).replace(INVISIBLE, escaped));

/** Children may be nested in arrays; null, undefined and false are left out. */
const nodes = children => children.flat(Infinity).filter(child => (child ?? false) !== false)
  .map(child => child instanceof Node ? child : text(child));

/** An element with a data-key keeps its identity when its neighbours change. Attributes that are false are left out. */
export function make(tag, { onclick = null, ...attributes } = {}, ...children) {
  const element = SVG_TAGS.includes(tag) ? document.createElementNS('http://www.w3.org/2000/svg', tag) : document.createElement(tag);
  for (const [key, value] of Object.entries(attributes)) if ((value ?? false) !== false) element.setAttribute(key, value);
  element.onclick = onclick;
  element.append(...nodes(children));
  return element;
}

/** Sets the content of an element. Only what differs is changed, so the focus, a selection and a click in progress survive. */
export function show(id, ...children) {
  const focused = document.activeElement;
  patch(byId(id), nodes(children));
  if (focused !== document.activeElement && focused.isConnected) focused.focus({ preventScroll: true });
}

function patch(parent, wanted) {
  const keyOf = node => node.dataset?.key;
  const keyed = new Map([...parent.children].map(child => [keyOf(child), child]));
  wanted.forEach((next, index) => {
    const here = parent.childNodes[index] ?? null;
    const old = keyOf(next) !== undefined ? keyed.get(keyOf(next)) : here && keyOf(here) === undefined && here;
    const kept = old && old.nodeName === next.nodeName ? update(old, next) : next;
    if (kept !== here) parent.insertBefore(kept, here);
  });
  while (parent.childNodes.length > wanted.length) parent.lastChild.remove();
}

function update(old, next) {
  if (old instanceof Text) {
    if (old.data !== next.data) old.data = next.data;
    return old;
  }
  for (const key of old.getAttributeNames()) if (!next.hasAttribute(key)) old.removeAttribute(key);
  for (const { name: key, value } of next.attributes) if (old.getAttribute(key) !== value) old.setAttribute(key, value);
  old.onclick = next.onclick;
  patch(old, [...next.childNodes]);
  return old;
}

/** A name that a user chose. Its direction of writing does not affect the text around it. */
export const name = value => make('bdi', { class: value.length > SHORT_NAME ? 'name long' : 'name' }, value === '' ? '""' : value);
export const soft = (...content) => make('span', { class: 'soft' }, content);
export const troubled = (...content) => make('span', { class: 'troubled' }, content);
export const note = (...content) => make('p', { class: 'soft' }, content);
export const facts = all => all.filter(Boolean).map(fact => make('span', {}, fact));
export const bar = (done, total, label) => make('progress', { max: total || 1, value: done, 'aria-label': label });

/** A value in the given format, or the words for one that is not known. */
export const known = (value, format) => (value ?? null) === null ? soft('not known') : format(value);

/**
 * A table, or nothing if there are no entries. On a phone, its rows wrap and each cell shows its heading.
 *
 * columns: [heading, cell of an entry, classes]. The classes are 'n' for figures, 'text' for sentences, 'bare' for a cell
 *     that is clear without its heading, and 'named' for a first cell that is not
 * key: identifies an entry across updates
 * below: the content of a row below the entry, if it has one
 */
export function table(entries, columns, { key = () => null, below = () => null } = {}) {
  const rows = entry => {
    const details = below(entry);
    return [
      make('tr', { 'data-key': key(entry), class: details && 'is-open' }, columns.map(([heading, cell, kind]) =>
        make('td', { class: kind, 'data-heading': heading }, cell(entry)))),
      details && make('tr', { 'data-key': `\n${key(entry)}`, class: 'details' }, make('td', { colspan: columns.length }, details))];
  };
  return entries.length > 0 && make('table', {},
    make('thead', {}, make('tr', {}, columns.map(([heading, , kind]) => make('th', { scope: 'col', class: kind }, heading)))),
    make('tbody', {}, entries.map(rows)));
}
