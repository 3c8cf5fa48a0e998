// Between a recurrence rule (RFC 5545 3.3.10) and the fields of the editor. The server writes UNTIL as a date.
import {DAY, WEEK, dayOf, monthOf, sequence, weekOf, weekdayOf} from './time.js';

/**
 * @typedef {object} Repeat
 * @property {string} frequency DAILY, WEEKLY, MONTHLY or YEARLY; '' for none; CUSTOM for a rule that these fields cannot express
 * @property {number} interval
 * @property {number[]} weekdays of a weekly rule; Sunday is 0
 * @property {string} monthly which day of the month: 'date', 'lastDay', 'weekday' or 'last' (weekday)
 * @property {string} ending 'never', 'count' or 'until'
 * @property {number} count
 * @property {string} until an ISO date
 * @property {string} weekStart WKST, or ''
 */

const WEEKDAYS = ['SU', 'MO', 'TU', 'WE', 'TH', 'FR', 'SA'];

/** The BY parts that the fields express, by frequency. @type {Record<string, RegExp | undefined>} */
const EDITABLE = {
  DAILY: /^$/,
  WEEKLY: /^(?:BYDAY=[A-Z,]+)?$/,
  MONTHLY: /^(?:BYMONTHDAY=(?:\d+|-1)|BYDAY=(?:[1-4]|-1)[A-Z]{2})?$/,
  YEARLY: /^(?:BYMONTH=\d+(?:;BYMONTHDAY=\d+)?)?$/,
};

/**
 * @param {string} rule
 * @param {number} start of any regular instance
 * @returns {Repeat}
 */
export function readRule(rule, start) {
  const parts = rule.split(';').sort((a, b) => a.split('=')[0].localeCompare(b.split('=')[0]));
  const {FREQ = '', INTERVAL, BYDAY = '', BYMONTHDAY, COUNT, UNTIL = '', WKST = ''} = Object.fromEntries(parts.map((part) => part.split('=')));
  const isEditable = EDITABLE[FREQ]?.test(parts.filter((part) => /^(?:BY|RSCALE)/.test(part)).join(';'));
  return {
    frequency: isEditable || !rule ? FREQ : 'CUSTOM',
    interval: Number(INTERVAL) || 1,
    weekdays: BYDAY ? WEEKDAYS.flatMap((name, index) => (BYDAY.includes(name) ? index : [])) : [weekdayOf(start)],
    monthly: BYDAY.startsWith('-') ? 'last' : /^\d/.test(BYDAY) ? 'weekday' : BYMONTHDAY === '-1' ? 'lastDay' : FREQ === 'MONTHLY' ? 'date' : monthlyChoices(start)[0],
    ending: COUNT ? 'count' : UNTIL ? 'until' : 'never',
    count: Number(COUNT) || 10,
    until: UNTIL.replace(/^(\d{4})(\d\d)(\d\d).*/, '$1-$2-$3'),
    weekStart: WKST,
  };
}

export function writeRule(/** @type {Repeat} */ {frequency, interval, weekdays, monthly, ending, count, until, weekStart}, /** @type {number} */ start) {
  const date = new Date(start);
  const weekday = WEEKDAYS[weekdayOf(start)];
  return frequency && [
    `FREQ=${frequency}`,
    interval > 1 && `INTERVAL=${interval}`,
    frequency === 'WEEKLY' && `BYDAY=${WEEKDAYS.filter((_, index) => weekdays.includes(index))}`,
    frequency === 'MONTHLY' && {date: `BYMONTHDAY=${date.getUTCDate()}`, lastDay: 'BYMONTHDAY=-1', weekday: `BYDAY=${weekInMonth(start)}${weekday}`, last: `BYDAY=-1${weekday}`}[monthly],
    frequency === 'YEARLY' && `BYMONTH=${date.getUTCMonth() + 1};BYMONTHDAY=${date.getUTCDate()}`,
    weekStart && `WKST=${weekStart}`,
    ending === 'count' && `COUNT=${count}`,
    ending === 'until' && `UNTIL=${until.replaceAll('-', '')}`,
  ].filter(Boolean).join(';');
}

/** The day of the first instance. Only a weekly rule can leave out the day of the start. */
export function firstDayOf(/** @type {Repeat} */ {frequency, interval, weekdays, weekStart}, /** @type {number} */ start) {
  const week = weekOf(start, WEEKDAYS.indexOf(weekStart || 'MO'));
  const days = frequency === 'WEEKLY' ? [...sequence(week, 7), ...sequence(week + interval * WEEK, 7)] : [];
  return days.find((day) => day >= dayOf(start) && weekdays.includes(weekdayOf(day))) ?? dayOf(start);
}

export const weekInMonth = (/** @type {number} */ time) => Math.ceil(new Date(time).getUTCDate() / 7);

/** The values of `monthly` that describe a day. A rule for the 31st would skip five months a year. */
export const monthlyChoices = (/** @type {number} */ time) => Object.entries({
  date: new Date(time).getUTCDate() < 31, lastDay: time + DAY >= monthOf(time, 1), weekday: weekInMonth(time) < 5, last: time + WEEK >= monthOf(time, 1),
}).flatMap(([choice, applies]) => (applies ? choice : []));

/** The fields after the event has moved to another day. Several weekdays move by `days`. @returns {Repeat} */
export function followStart(/** @type {Repeat} */ repeat, /** @type {number} */ start, days = 0) {
  const choices = monthlyChoices(start);
  const weekdays = repeat.weekdays.length > 1 ? repeat.weekdays.map((each) => (each + 7 + days % 7) % 7).sort() : [weekdayOf(start)];
  return {...repeat, weekdays, monthly: choices.includes(repeat.monthly) ? repeat.monthly : choices[['date', 'lastDay'].includes(repeat.monthly) ? 0 : choices.length - 1]};
}
