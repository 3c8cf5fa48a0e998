// A time is a wall-clock time, held as milliseconds as if it were UTC, so every day has 24 hours. The server converts between zones.

/** @typedef {{start: number, end: number, isAllDay: boolean}} Span the end is exclusive */

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;
export const WEEK = 7 * DAY;

/** Reads 2027-03-01 or 2027-03-01T09:30; NaN if it is neither. */
export const parse = (/** @type {string} */ text) => (/^\d{4}-\d\d-\d\d(?:T|$)/.test(text) ? Date.parse(`${text}${text.includes('T') ? '' : 'T00:00'}Z`) : NaN);

export const isoDateTime = (/** @type {number} */ time) => new Date(time).toISOString().slice(0, 16);
export const isoDate = (/** @type {number} */ time) => isoDateTime(time).slice(0, 10);
export const isoTime = (/** @type {number} */ time) => isoDateTime(time).slice(11);

export const floorTo = (/** @type {number} */ time, /** @type {number} */ unit) => Math.floor(time / unit) * unit;
export const dayOf = (/** @type {number} */ time) => floorTo(time, DAY);

/** Sunday is 0. */
export const weekdayOf = (/** @type {number} */ time) => new Date(time).getUTCDay();
export const weekOf = (/** @type {number} */ time, /** @type {number} */ firstWeekday) => dayOf(time) - ((weekdayOf(time) - firstWeekday + 7) % 7) * DAY;

/** The first day of the month, or of one that many months later. */
export function monthOf(/** @type {number} */ time, monthsLater = 0) {
  const date = new Date(time);
  return Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + monthsLater);
}

export const sequence = (/** @type {number} */ first, /** @type {number} */ length, step = DAY) => Array.from({length}, (_, index) => first + index * step);

export const lastDayOf = (/** @type {Span} */ {start, end}) => dayOf(Math.max(start, end - 1));
export const isOnDay = (/** @type {Span} */ span, /** @type {number} */ day) => dayOf(span.start) <= day && day <= lastDayOf(span);

/** Whether it is drawn across days, and not among the hours. */
export const isLong = (/** @type {Span} */ {start, end, isAllDay}) => isAllDay || end - start >= DAY;

/** Whether an end on the next day means no more than "after midnight". */
export const isShort = (/** @type {{start: number, end: number}} */ {start, end}) => end - start <= DAY / 2;

/** The end that a time of day means: on the day of the start, unless the event goes on past midnight. */
export function endAt(/** @type {number} */ start, /** @type {number} */ clock) {
  const end = dayOf(start) + clock - dayOf(clock);
  return end < start && isShort({start, end: end + DAY}) ? end + DAY : end;
}

/** Swedish dates are written as in ISO 8601. */
export const nowIn = (/** @type {string} */ timeZone) => parse(new Date().toLocaleString('sv', {timeZone}).replace(' ', 'T'));
