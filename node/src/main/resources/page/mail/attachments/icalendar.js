// Reads the event of an invitation (iCalendar, RFC 5545) and writes the reply to it (iTIP, RFC 5546).

/**
 * @typedef {{name: string, parameters: Record<string, string>, value: string, line: string}} Property
 * @typedef {{name: string, properties: Property[], components: Component[]}} Component
 * @typedef {{name: string | null, email: string, status: string}} Person
 *
 * @typedef {object} Time
 * @property {Date} at
 * @property {boolean} isDate a whole day
 * @property {boolean} isFloating `at` holds a wall-clock time as if it were UTC: there is no time zone, or it is unknown
 * @property {string} zone the TZID, if any
 *
 * @typedef {object} Invitation
 * @property {string} method REQUEST, CANCEL, REPLY, PUBLISH and so on
 * @property {string} summary
 * @property {string} location
 * @property {Time} start
 * @property {Time=} end exclusive
 * @property {Record<string, string>=} recurrence the parts of its RRULE
 * @property {Person=} organizer
 * @property {Person[]} attendees
 * @property {Component} event
 * @property {Component[]} zones
 */

const DAY_MS = 86_400_000;
const WEEKDAYS = ['SU', 'MO', 'TU', 'WE', 'TH', 'FR', 'SA'];
const MAX_DEPTH = 8;
const MAX_LINE_OCTETS = 75;

/**
 * The main event or task of a calendar; null if it has none with a valid start.
 * @param {string} text
 * @returns {Invitation | null}
 */
export function readInvitation(text) {
  const calendar = parse(text).components.find((each) => each.name === 'VCALENDAR');
  const events = calendar?.components.filter((each) => each.name === 'VEVENT' || each.name === 'VTODO') ?? [];
  const event = events.find((each) => !property(each, 'RECURRENCE-ID')) ?? events[0];
  if (!calendar || !event) {
    return null;
  }
  const zones = calendar.components.filter((each) => each.name === 'VTIMEZONE');
  const start = timeOf(property(event, 'DTSTART') ?? property(event, 'DUE'), zones);
  if (!start) {
    return null;
  }
  const end = timeOf(property(event, 'DTEND'), zones) ?? after(start, valueOf(event, 'DURATION'));
  const organizer = property(event, 'ORGANIZER');
  return {
    method: valueOf(event, 'STATUS').toUpperCase() === 'CANCELLED' ? 'CANCEL' : valueOf(calendar, 'METHOD').toUpperCase() || 'PUBLISH',
    summary: unescaped(valueOf(event, 'SUMMARY')),
    location: unescaped(valueOf(event, 'LOCATION')),
    start,
    end: end && end.at > start.at ? end : undefined,
    recurrence: property(event, 'RRULE') && ruleOf(event),
    organizer: organizer && personOf(organizer),
    attendees: event.properties.filter((each) => each.name === 'ATTENDEE').map(personOf),
    event,
    zones,
  };
}

/**
 * The clock on which a series repeats (RFC 5545 3.3.10). Times are wall-clock times, as if they were UTC.
 * @param {Invitation} invitation
 * @param {string} userZone
 * @returns {{start: number, otherZone: string, lastDay: number}} `otherZone` is '' if the user's clock agrees; `lastDay` is NaN without UNTIL
 */
export function seriesClockOf({start, recurrence, event, zones}, userZone) {
  const written = /** @type {Property} */ (property(event, 'DTSTART') ?? property(event, 'DUE'));
  const wall = wallClock(written.value.trim());
  const until = recurrence?.UNTIL ?? '';
  const offsetAt = (/** @type {string} */ value) => wallClock(value) - Number(timeOf({...written, value}, zones)?.at);
  // The last instance begins at the series' time of day, which UNTIL may precede.
  const last = until.endsWith('Z') ? wallClock(until) + offsetAt(until.slice(0, -1)) - wall % DAY_MS : wallClock(until);
  const isSameClock = start.isFloating || namedOffset(userZone, wall) === wall - start.at.getTime();
  return {start: wall, otherZone: isSameClock ? '' : start.zone || 'UTC', lastDay: last - last % DAY_MS};
}

/**
 * An attendee's reply (RFC 5546 3.2.3). It names the event exactly as the request did.
 * @param {Invitation} invitation
 * @param {Person} attendee with the new status
 * @param {Date} now
 */
export function replyTo({event, zones}, {name, email, status}, now) {
  const copied = event.properties.filter((each) => ['UID', 'SEQUENCE', 'RECURRENCE-ID', 'ORGANIZER', 'DTSTART', 'DTEND', 'DURATION', 'SUMMARY'].includes(each.name));
  const commonName = name ? `;CN="${name.replace(/["\p{Cc}]/gu, '')}"` : '';
  return [
    'BEGIN:VCALENDAR', 'VERSION:2.0', 'PRODID:-//Staffetta//Webmail//EN', 'METHOD:REPLY',
    ...zones.flatMap(linesOf),
    `BEGIN:${event.name}`,
    ...copied.map((each) => each.line),
    `DTSTAMP:${now.toISOString().replace(/[-:]|\.\d+/g, '')}`,
    `ATTENDEE;PARTSTAT=${status}${commonName}:mailto:${email}`,
    `END:${event.name}`, 'END:VCALENDAR',
  ].map(folded).join('');
}

/** Removes line folds before decoding, since one may fall inside a UTF-8 sequence (RFC 5545 3.1). */
export function unfoldBytes(/** @type {Uint8Array} */ bytes) {
  const isFold = (/** @type {number} */ at) => bytes[at] === 10 && (bytes[at + 1] === 32 || bytes[at + 1] === 9);
  return bytes.filter((byte, at) => !(isFold(at) || isFold(at - 1) || (byte === 13 && isFold(at + 1))));
}

/** @returns {Component} a root that holds the top-level components */
function parse(/** @type {string} */ text) {
  /** @type {Component[]} */
  const open = [{name: '', properties: [], components: []}];
  for (const line of text.replace(/\r?\n[ \t]/g, '').split(/[\r\n]+/)) {
    const found = propertyOf(line);
    const current = open[open.length - 1];
    if (found?.name === 'BEGIN') {
      if (open.length > MAX_DEPTH) {
        break;
      }
      const component = {name: found.value.trim().toUpperCase(), properties: [], components: []};
      current.components.push(component);
      open.push(component);
    } else if (found?.name === 'END' && open.length > 1) {
      open.pop();
    } else if (found) {
      current.properties.push(found);
    }
  }
  return open[0];
}

/** @returns {Property | undefined} */
function propertyOf(/** @type {string} */ line) {
  const [head, name, rest] = /^([\w-]+)(;(?:"[^"]*"|[^":])*)?:/.exec(line) ?? [];
  if (!head) {
    return undefined;
  }
  const parameters = [...(rest ?? '').matchAll(/;([\w-]+)=((?:"[^"]*"|[^";])*)/g)].map(([, key, value]) => [key.toUpperCase(), value.replaceAll('"', '')]);
  return {name: name.toUpperCase(), parameters: Object.fromEntries(parameters), value: line.slice(head.length), line};
}

const property = (/** @type {Component} */ component, /** @type {string} */ name) => component.properties.find((each) => each.name === name);
const valueOf = (/** @type {Component} */ component, /** @type {string} */ name) => property(component, name)?.value.trim() ?? '';
const unescaped = (/** @type {string} */ text) => text.replace(/\\(.)/g, (_, next) => (/n/i.test(next) ? '\n' : next));

/** @returns {Record<string, string>} */
const ruleOf = (/** @type {Component} */ component) => Object.fromEntries(valueOf(component, 'RRULE').toUpperCase().split(';').map((part) => part.split('=')));

/** iCloud gives an opaque URL as the value, and the address as a parameter (RFC 7986 6.2). @returns {Person} */
const personOf = (/** @type {Property} */ {parameters, value}) => ({
  name: parameters.CN || null,
  email: /^mailto:(.*)/i.exec(value.trim())?.[1] ?? parameters.EMAIL ?? '',
  status: parameters.PARTSTAT?.toUpperCase() ?? 'NEEDS-ACTION',
});

/** A date or date-time as milliseconds, read as UTC; NaN if it is neither. */
function wallClock(/** @type {string} */ text) {
  const [, year, month, day, hour = '00', minute = '00', second = '00'] = /^(\d{4})(\d\d)(\d\d)(?:T(\d\d)(\d\d)(\d\d)Z?)?$/i.exec(text) ?? [];
  return year ? Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`) : NaN;
}

/**
 * @param {Property | undefined} found
 * @param {Component[]} zones
 * @returns {Time | undefined}
 */
function timeOf(found, zones) {
  const text = found?.value.trim() ?? '';
  const wall = wallClock(text);
  if (Number.isNaN(wall)) {
    return undefined;
  }
  const isDate = !/T/i.test(text);
  const zone = isDate ? '' : found?.parameters.TZID ?? '';
  const offset = /Z$/i.test(text) ? 0 : zone ? namedOffset(zone, wall) ?? definedOffset(zones.find((each) => unescaped(valueOf(each, 'TZID')) === zone), wall) : undefined;
  return {at: new Date(wall - (offset ?? 0)), isDate, isFloating: offset === undefined, zone};
}

/**
 * The offset from UTC, in milliseconds, of a wall-clock time in an IANA zone; undefined if there is no such zone.
 * @param {string} timeZone
 * @param {number} wall
 */
function namedOffset(timeZone, wall) {
  try {
    const format = new Intl.DateTimeFormat('en', {timeZone, timeZoneName: 'longOffset'});
    const at = (/** @type {number} */ instant) => offsetOf(format.format(instant).split('GMT')[1]) ?? 0;
    return at(wall - at(wall));
  } catch {
    return undefined;
  }
}

/**
 * The same by the calendar's own definition, as Outlook's zone names need: the observance that began last applies.
 * @param {Component | undefined} zone
 * @param {number} wall
 */
function definedOffset(zone, wall) {
  const year = new Date(wall).getUTCFullYear();
  const onsets = (zone?.components ?? []).flatMap((observance) =>
    [wallClock(valueOf(observance, 'DTSTART')), onsetIn(observance, year - 1), onsetIn(observance, year)]
      .filter((onset) => onset <= wall)
      .map((onset) => ({onset, offset: offsetOf(valueOf(observance, 'TZOFFSETTO'))})));
  return onsets.sort((a, b) => b.onset - a.onset)[0]?.offset;
}

/**
 * When a yearly rule such as "the last Sunday of March" applies in a year; NaN if it does not.
 * @param {Component} observance
 * @param {number} year
 */
function onsetIn(observance, year) {
  const {BYMONTH, BYDAY = '', UNTIL = ''} = ruleOf(observance);
  const [, ordinal, weekday] = /^([+-]?\d)(\w\w)$/.exec(BYDAY) ?? [];
  const first = wallClock(valueOf(observance, 'DTSTART'));
  const week = Number(ordinal);
  const weekStart = week > 0 ? Date.UTC(year, Number(BYMONTH) - 1, 1 + (week - 1) * 7) : Date.UTC(year, Number(BYMONTH), 1 + week * 7);
  const days = (WEEKDAYS.indexOf(weekday) - new Date(weekStart).getUTCDay() + 7) % 7;
  const onset = weekStart + days * DAY_MS + (((first % DAY_MS) + DAY_MS) % DAY_MS);
  return onset < first || onset > wallClock(UNTIL) + DAY_MS ? NaN : onset;
}

/** "+0100" or "-05:30" in milliseconds. */
function offsetOf(/** @type {string} */ text) {
  const [, sign, hours, minutes] = /^([+-])(\d\d):?(\d\d)/.exec(text) ?? [];
  return sign ? Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * 60_000 : undefined;
}

/**
 * @param {Time} start
 * @param {string} duration RFC 5545 3.3.6
 * @returns {Time | undefined}
 */
function after(start, duration) {
  const found = /^\+?P(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?)?$/i.exec(duration);
  const units = [7 * DAY_MS, DAY_MS, 3_600_000, 60_000, 1000];
  return found ? {...start, at: new Date(units.reduce((sum, unit, index) => sum + unit * Number(found[index + 1] ?? 0), start.at.getTime()))} : undefined;
}

/** @returns {string[]} */
const linesOf = (/** @type {Component} */ {name, properties, components}) =>
  [`BEGIN:${name}`, ...properties.map((each) => each.line), ...components.flatMap(linesOf), `END:${name}`];

function folded(/** @type {string} */ line) {
  const encoder = new TextEncoder();
  let text = '';
  let octets = 0;
  for (const character of line) {
    const size = encoder.encode(character).length;
    if (octets + size > MAX_LINE_OCTETS) {
      text += '\r\n ';
      octets = 1;
    }
    text += character;
    octets += size;
  }
  return `${text}\r\n`;
}
