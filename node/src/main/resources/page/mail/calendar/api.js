// The server's calendar routes (docs/use/webmail-calendar.md).
import {account} from '../jmap.js';
import {reach} from '../reach.js';
import {t} from '../texts.js';
import {now, zone} from './preferences.js';
import {texts} from './texts.js';
import {MINUTE, parse} from './time.js';

/**
 * @typedef {object} Calendar
 * @property {string} id
 * @property {string} name '' if it was never named
 * @property {string} color #rrggbb, or ''
 * @property {'FREE_BUSY' | 'READ' | 'WRITE' | 'OWNER'} permission
 * @property {string} owner an address
 * @property {boolean} isDefault
 * @property {string=} defaultReminder on the user's default calendar, if the account has one
 * @property {string} token changes with its content
 * @property {string} path of its CalDAV URL
 *
 * @typedef {object} CalendarEvent one instance, in the user's time zone
 * @property {string} key identifies it in the page
 * @property {string} calendar
 * @property {string} name
 * @property {string} etag
 * @property {string} instance its recurrence id; '' unless it is part of a series
 * @property {string} title
 * @property {string} location
 * @property {number} start
 * @property {number} end
 * @property {boolean} isAllDay
 * @property {boolean} isMasked the user sees only its times
 * @property {boolean} isCancelled
 * @property {boolean} hasAttendees
 * @property {boolean} isRoomDeclined it has lost its room
 * @property {boolean} isLocationDeclined its location names that room
 * @property {boolean} mayEdit
 * @property {string} answer the PARTSTAT of the calendar's owner; '' unless they were invited
 *
 * @typedef {{email: string, name: string, status: string, isRoom: boolean, isOptional: boolean, isUndelivered?: boolean, isList?: boolean, list?: string}} Attendee
 *   `list` is the address of the list through which they are invited
 *
 * @typedef {object} MoreDetails
 * @property {string} description
 * @property {string} url
 * @property {import('./time.js').Span & {zone: string}} time in the event's own zone
 * @property {string} rule
 * @property {number} regularStart where the rule puts this instance, in the event's own zone
 * @property {boolean} isFree
 * @property {boolean} isPrivate
 * @property {boolean} mayInvite
 * @property {('title' | 'location' | 'description' | 'reminders')[]} keptFields in which other instances keep their own value when the series changes
 * @property {number[]} reminders minutes before the start
 * @property {Attendee=} organizer
 * @property {Attendee[]} attendees
 *
 * @typedef {CalendarEvent & MoreDetails} Details
 */

const CROWDED_DELAY_MS = 250;

export class CalendarError extends Error {
  constructor(/** @type {number} */ status, /** @type {string} */ message, limit = '') {
    super(message);
    this.status = status;
    this.limit = limit;
  }
}

export const hasStatus = (/** @type {unknown} */ failure, /** @type {number} */ status) => failure instanceof CalendarError && failure.status === status;

/** Reads; tried again while no node answers. */
export const query = (/** @type {string} */ operation, /** @type {object} */ fields = {}) => post(operation, fields, true);

/** Changes something; sent once. */
export const command = (/** @type {string} */ operation, /** @type {object} */ fields) => post(operation, fields, false);

/** Stores it with the account; '' for none. */
export const saveDefaultReminder = (/** @type {string} */ minutes) => command('default-reminder', minutes ? {minutes: Number(minutes)} : {});

/** @returns {Promise<any>} */
async function post(/** @type {string} */ operation, /** @type {object} */ fields, /** @type {boolean} */ mayRepeat) {
  const body = JSON.stringify({accountId: account(), zone: zone(), offsetMinutes: Math.round((now() - Date.now()) / MINUTE), ...fields});
  for (;;) {
    const response = await reach(`/calendar/${operation}`, {method: 'POST', headers: {'Content-Type': 'application/json'}, body}, mayRepeat).catch(() => {
      throw new CalendarError(503, t('alone'));
    });
    const answer = response.headers.get('Content-Type')?.includes('json') ? await response.json() : {detail: await response.text()};
    if (response.ok) {
      return answer;
    }
    if (answer.limit !== 'maxConcurrentRequests') {
      throw new CalendarError(response.status, {404: texts.gone, 412: texts.changedElsewhere}[response.status] ?? answer.detail, answer.limit);
    }
    await new Promise((resolve) => setTimeout(resolve, CROWDED_DELAY_MS));
  }
}

export const withTimes = (/** @type {any} */ json) => ({...json, start: parse(json.start), end: parse(json.end)});

/** @returns {CalendarEvent} */
export const eventOf = (/** @type {any} */ json) => ({...withTimes(json), key: `${json.calendar}/${json.name}/${json.instance}`});

/** The fields by which a request names one version of an event. */
export const reference = (/** @type {CalendarEvent} */ {calendar, name, etag, instance}) => ({calendar, name, etag, instance});

/** @returns {Promise<Details>} */
export async function loadDetails(/** @type {CalendarEvent} */ event) {
  const json = await query('event', reference(event));
  return {...json, ...eventOf(json), time: withTimes(json.time), regularStart: parse(json.regularStart)};
}
