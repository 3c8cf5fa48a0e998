// How rooms would answer an event. The server runs their own check, on all instances of a series.
import {html} from '../../parts/html.js';
import {change} from '../../parts/state.js';
import {query} from './api.js';
import {formatter} from './format.js';
import {texts} from './texts.js';
import {parse} from './time.js';

/**
 * @typedef {{email: string, isCheckable: boolean, conflicts: string[], conflictCount: number}} RoomCheck `conflicts` are the first days on which it is taken
 * @typedef {{request: string, isLoaded: boolean, rooms: RoomCheck[] | null}} Checks `rooms` is null if the server has not answered
 */

/** The server's limit for one request. */
const MAX_ROOMS = 100;

/** @type {WeakMap<object, Checks>} */
const latest = new WeakMap();
let loading = Promise.resolve();

/**
 * Starts the request unless it is the last one of this dialog. One runs at a time, and outdated ones are skipped.
 * @param {object} dialog what the dialog shows
 * @param {object} event the fields that name the event and its changes
 * @param {{email: string}[]} rooms the most important first
 */
export function checkRooms(dialog, event, rooms) {
  const fields = {...event, rooms: [...new Set(rooms.map((each) => each.email))].slice(0, MAX_ROOMS)};
  const request = JSON.stringify(fields);
  const known = latest.get(dialog);
  if (known?.request === request) {
    return known;
  }
  /** @type {Checks} */
  const checks = {request, isLoaded: false, rooms: null};
  latest.set(dialog, checks);
  loading = loading.then(async () => {
    if (rooms.length && latest.get(dialog) === checks) {
      checks.rooms = await query('check-rooms', fields).then((answer) => answer.rooms, () => null);
      checks.isLoaded = true;
      change();
    }
  });
  return checks;
}

export const checkOf = (/** @type {Checks} */ {rooms}, /** @type {{email: string}} */ room) => rooms?.find((each) => each.email.toLowerCase() === room.email.toLowerCase());

/** Why a room declines, if it does. */
export function obstacleView(/** @type {RoomCheck | undefined} */ check) {
  if (!check || (check.isCheckable && !check.conflictCount)) {
    return '';
  }
  const days = check.conflicts.map((day) => formatter({dateStyle: 'medium'}).format(parse(day)));
  const more = check.conflictCount > days.length ? [texts.more(check.conflictCount - days.length)] : [];
  return html`<div class="wrong small obstacle">${check.isCheckable ? texts.bookedOn([...days, ...more].join(' · ')) : texts.unbookableReason}</div>`;
}
