// A list that the broker filters and pages, and whose rows open to details with pages of their own.
import { byId, make, name, note, show, table } from './dom.js';
import { get, repeat } from './requests.js';
import { number } from './units.js';

const PAGE = 20;
const FORBIDDEN = 403;
/** Sizes and lag are measured less often than this. */
const PAUSE_MS = 1000;

/** The buttons stay focusable at the ends of the list, so that the keyboard does not lose its place. */
function pager({ offset, rows }, total, turnTo) {
  const button = (label, target, isEnd) =>
    make('button', { type: 'button', 'aria-disabled': String(isEnd), onclick: () => isEnd || turnTo(target) }, label);
  return (total > PAGE || offset > 0) && make('p', { class: 'controls pager', 'data-key': 'pager' },
    button('Previous', Math.max(0, offset - PAGE), offset === 0),
    make('span', { role: 'status' }, `${number(offset + 1)} to ${number(offset + rows.length)} of ${number(total)}`),
    button('Next', offset + PAGE, offset + rows.length >= total));
}

/**
 * Keeps the list up to date. The page has an element with the id `noun`s, and the controls in `noun`s-controls.
 *
 * noun: /cluster/`noun`s serves the list, and /cluster/`noun` the details
 * keyField: the field of a row that names it, and the parameter that requests its details. Without it, a row holds its own details
 * keyOf, title: identify and name a row without such a field
 * columns: those that follow the name, as for table()
 * details: the content of an open row, from its response and a function that makes a pager for a number of rows
 * footer: what follows the list, from its response
 * isWanted: whether to poll now, as for repeat()
 */
export function startListing({ noun, keyField, keyOf = row => row[keyField], title = row => name(keyOf(row)), columns, details, footer, isWanted }) {
  const id = `${noun}s`, controls = [...byId(`${id}-controls`).querySelectorAll('input')];
  /** The open rows by name: {offset, response, failure}. */
  const open = new Map();
  let offset = 0, response = null, failure = null, refreshes = 0;

  async function refresh() {
    const own = ++refreshes;
    const wanted = Object.fromEntries(controls.map(input => [input.name, input.type === 'checkbox' ? input.checked : input.value]));
    const [all] = await Promise.allSettled([get(`/cluster/${id}`, { ...wanted, offset, limit: PAGE })]);
    const shown = (all.value?.rows ?? []).map(keyOf).filter(key => keyField && open.has(key));
    const each = await Promise.allSettled(shown.map(key => get(`/cluster/${noun}`, { [keyField]: key, offset: open.get(key).offset, limit: PAGE })));
    // The user has changed the request meanwhile.
    if (own !== refreshes) return;
    response = all.value ?? response;
    failure = all.reason;
    each.forEach(({ value, reason }, index) => Object.assign(open.get(shown[index]), { failure: reason }, value && { response: value }));
    if (offset > 0 && all.value?.rows?.length === 0) turnTo(0);
    else draw();
  }

  function turnTo(first) {
    offset = first;
    refresh();
  }

  function toggle(key) {
    if (!open.delete(key)) open.set(key, { offset: 0 });
    draw();
    refresh();
  }

  const failureNote = reason => reason && make('p', { class: 'troubled' }, `Cannot be updated: ${reason.message.trim()}`);

  function opened(row) {
    const state = open.get(keyOf(row));
    if (!keyField) return state && details(row);
    const turn = first => { state.offset = first; refresh(); };
    return state && [failureNote(state.failure), state.response ? details(state.response, total => pager({ ...state.response, offset: state.offset }, total, turn))
      : !state.failure && note('Loading…')];
  }

  function draw() {
    if (failure?.cause === FORBIDDEN) return show(id, make('p', {}, failure.message.trim()));
    const opener = row => make('button', { type: 'button', class: 'opener', 'aria-expanded': String(open.has(keyOf(row))), onclick: () => toggle(keyOf(row)) },
      title(row));
    const empty = response?.total === 0 ? `There are no ${id}.` : `No ${noun} matches.`;
    show(id, make('div', {}, failureNote(failure), response?.problems.map(problem => make('p', { class: 'soft problem' }, problem))), (response?.total ?? null) === null ? note('Not known yet.') : [
      table(response.rows, [[noun, opener], ...columns], { key: keyOf, below: opened }) || note(empty),
      pager(response, response.matching, turnTo)], response && footer?.(response));
  }

  for (const input of controls) input.addEventListener('input', () => turnTo(0));
  repeat(PAUSE_MS, refresh, isWanted);
}
