// The selected conversations, `state.chosen`: rows by thread id, since the list forgets the rows that are out of view.
import {notify} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {whileBusy} from './bulk.js';
import {ON_METADATA, evaluate} from './filter.js';
import {batchSize} from './jmap.js';
import {loadRows, reloadMails} from './mails.js';
import {t} from './texts.js';

/** @typedef {import('./mails.js').Row} Row */

/** Where a range begins: the row that was last clicked without Shift. */
let anchor = {key: '', row: /** @type {Row | undefined} */ (undefined), place: 0};

/** The ranges that are being loaded. @type {{done: Promise<unknown>, isCurrent: () => boolean} | undefined} */
let loading;

/** Counts how often the selection was cleared, which also drops a range that is being loaded. */
let generation = 0;

/** The place of a conversation in the list, or -1. @returns {number} */
export const placeOf = (/** @type {string} */ id) => state.list.rows.findIndex((/** @type {Row | undefined} */ row) => row?.id === id);

/** Selects or deselects a row. */
export function toggle(/** @type {Row} */ row) {
  const chosen = new Map(state.chosen);
  chosen.delete(row.id) || chosen.set(row.id, row);
  anchor = {key: state.list.key, row, place: placeOf(row.id)};
  change({chosen, cursor: row.id});
}

/** Adds the rows from the last one clicked, or else from the highlighted one, up to this one. */
export function extendTo(/** @type {Row} */ row) {
  const end = placeOf(row.id);
  const hasAnchor = state.chosen.size && anchor.key === state.list.key;
  const from = (hasAnchor ? anchor.row : state.list.rows[placeOf(state.cursor)]) ?? row;
  const start = placeOf(from.id) < 0 ? anchor.place : placeOf(from.id);
  anchor = {key: state.list.key, row, place: end};
  change({cursor: row.id});
  start < end ? selectRange(start, end, [from, row]) : selectRange(end, start, [row, from]);
}

export const selectAll = () => selectRange(0, state.list.total - 1);

export function selectNone() {
  generation++;
  change({chosen: new Map()});
}

/** Deselects what the list no longer has, such as a starred conversation that has lost its star. */
export function pruneSelection(/** @type {Set<string>} */ gone = new Set()) {
  const isListed = (/** @type {Row} */ {mails, scope}) => mails.some((mail) => !gone.has(mail.id) && evaluate(scope.filter, mail, ON_METADATA) !== false);
  change({chosen: new Map([...state.chosen].filter(([id, row]) => isListed(row) || isListed(state.list.rows[placeOf(id)] ?? row)))});
}

/** Also finds out what others have done to selected rows that are out of view, unless these are many. */
export async function refreshSelection() {
  const shown = new Set(state.list.rows.filter(Boolean).map((/** @type {Row} */ row) => row.id));
  const mails = [...state.chosen.values()].filter((row) => !shown.has(row.id)).flatMap((row) => row.mails);
  const gone = mails.length && mails.length <= batchSize() ? await reloadMails(mails) : undefined;
  state.list && pruneSelection(gone);
}

/** Whether an action waits for a range. */
let isWaiting = false;

/** The selected rows, once a range has been loaded; none if that failed, or the user has gone on meanwhile. @returns {Promise<Row[]>} */
export async function selectedRows() {
  const [key, begun, anchorBefore] = [state.list.key, generation, anchor];
  if (isWaiting) {
    return [];
  }
  if (loading?.isCurrent()) {
    isWaiting = true;
    await whileBusy(loading.done);
    isWaiting = false;
  }
  if (state.list?.key !== key || generation !== begun || anchor !== anchorBefore) {
    state.notice || notify(t('notDone', t('listChanged')));
    return [];
  }
  const current = new Map(state.list.rows.filter(Boolean).map((/** @type {Row} */ row) => [row.id, row]));
  return [...state.chosen.values()].map((row) => current.get(row.id) ?? row);
}

/**
 * @param {number} first
 * @param {number} last inclusive
 * @param {[Row, Row]=} ends the rows that the user has seen at these places; without them, it is the whole list
 */
function selectRange(first, last, ends) {
  const add = (/** @type {Row[]} */ rows) => change({chosen: new Map([...state.chosen, ...rows.map((row) => [row.id, row])])});
  /** @type {Row[]} */
  const known = state.list.rows.slice(first, last + 1).filter(Boolean);
  add(known);
  if (known.length <= last - first) {
    const [key, begun, knownIds] = [state.list.key, generation, new Set(known.map((row) => row.id))];
    const isCurrent = () => state.list?.key === key && generation === begun;
    const loaded = loadRows(ends ? last - first + 1 : Infinity, ends?.[0]).then((rows) => {
      if (ends && rows.at(-1)?.id !== ends[1].id) {
        throw new Error(t('listChanged'));
      }
      if (isCurrent()) {
        add(rows.filter((row) => !knownIds.has(row.id)));
      }
    }).catch((refusal) => {
      selectNone();
      notify(t('notDone', refusal.message));
    });
    const all = {done: Promise.all([loading?.isCurrent() && loading.done, loaded]), isCurrent};
    loading = all;
    all.done.then(() => loading === all && (loading = undefined));
  }
}
