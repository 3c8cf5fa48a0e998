// The editor's attendees and rooms, with completion and their free/busy time.
import {html, live, nothing} from '../../parts/html.js';
import {iconButton} from '../../parts/icons.js';
import {change} from '../../parts/state.js';
import {clean, firstBad, nameOf, pastedAddresses, read} from '../addresses.js';
import {lookUpContacts, refreshContacts, suggestionsFor} from '../contacts.js';
import {t} from '../texts.js';
import {query, withTimes} from './api.js';
import {errorView, select, withValue} from './fields.js';
import {formatter, hoursOf} from './format.js';
import {calendarOf} from './model.js';
import {checkOf, checkRooms, obstacleView} from './room-check.js';
import {texts} from './texts.js';
import {DAY, HOUR, WEEK, dayOf, floorTo, isoDate, isoDateTime, sequence, weekdayOf} from './time.js';

/**
 * @typedef {import('./api.js').Attendee} Attendee
 * @typedef {import('./editor.js').Form} Form
 * @typedef {import('./room-check.js').Checks} Checks
 * @typedef {import('./time.js').Span} Span
 * @typedef {import('../addresses.js').Address} Address
 */

/** The server's limit for one free/busy request. */
const MAX_PEOPLE = 100;
const WORK_STARTS = 8 * HOUR;
const WORK_ENDS = 18 * HOUR;

const input = {text: '', highlighted: 0, error: ''};

/** @type {Address[]} */
let rooms = [];

/** The latest request, and the busy periods of those people in it whose calendars are known. */
let availability = {request: '', isLoaded: false, busy: /** @type {Map<string, Span[]>} */ (new Map())};

export const isSamePerson = (/** @type {Address} */ one, /** @type {Address} */ other) => one.email.toLowerCase() === other.email.toLowerCase();

const isKnownRoom = (/** @type {Address} */ person) => rooms.some((each) => isSamePerson(each, person));

export const isMemberOf = (/** @type {Attendee} */ attendee, /** @type {Attendee} */ list) => attendee !== list && attendee.list === list.email;

/** Whether the attendee is invited through one of the others. */
export const isMember = (/** @type {Attendee} */ attendee, /** @type {Attendee[]} */ all) => all.some((each) => !each.list && isMemberOf(attendee, each));

/** Puts the members of each list after it. */
export const inLists = (/** @type {Attendee[]} */ all) =>
  all.filter((each) => !isMember(each, all)).flatMap((each) => [each, ...(each.list ? [] : all.filter((other) => isMemberOf(other, each)))]);

/** To be called when the editor opens. */
export function resetAttendees() {
  type('');
  availability = {request: '', isLoaded: false, busy: new Map()};
  query('rooms').then((answer) => {
    rooms = answer.rooms;
    change();
  }, () => {
    // A room can still be invited by its address.
  });
}

function type(/** @type {string} */ text, error = '') {
  // Enter must not replace a complete address by a longer one.
  Object.assign(input, {text, error, highlighted: /@.+\.../.test(text) ? -1 : 0});
  lookUpContacts(text.trim());
  change();
}

export const hasTyped = () => Boolean(input.text.trim());

/** Adds the addresses in the input field. Returns false if one is invalid. */
export function addTyped(/** @type {Form} */ form) {
  const text = pastedAddresses(input.text);
  const bad = firstBad(text);
  if (bad === undefined) {
    read(text).forEach((each) => add(form, each));
    type('');
  } else {
    type(input.text, t('badAddress', bad));
  }
  return bad === undefined;
}

function add(/** @type {Form} */ form, /** @type {Address} */ person) {
  const room = rooms.find((each) => isSamePerson(each, person));
  if (!form.attendees.some((each) => isSamePerson(each, person))) {
    form.attendees = [...form.attendees, {email: person.email, name: (room ?? person).name ?? '', status: '', isRoom: Boolean(room), isOptional: false}];
    form.location ||= nameOf(room);
  }
  change();
}

/** A group stands for its members, of whom the organizer takes part anyway. */
function accept(/** @type {Form} */ form, /** @type {import('../contacts.js').Suggestion} */ suggestion) {
  (suggestion.members?.filter((each) => !isSamePerson(each, ownerOf(form))) ?? [suggestion]).forEach((each) => add(form, each));
  type('');
}

const ownerOf = (/** @type {Form} */ form) => ({email: calendarOf(form.calendar)?.owner ?? ''});

/** Loads the week from the event's day on, unless that is loaded. */
function loadAvailability(/** @type {Form} */ {time}, /** @type {Address[]} */ people) {
  const from = dayOf(time.start);
  const fields = {people: [...new Set(people.map((each) => each.email))].slice(0, MAX_PEOPLE), from: isoDateTime(from), to: isoDateTime(from + WEEK + DAY), zone: time.zone};
  const request = JSON.stringify(fields);
  if (request !== availability.request) {
    const current = {request, isLoaded: false, busy: new Map()};
    availability = current;
    query('free-busy', fields).catch(() => ({people: []})).then((answer) => {
      answer.people.forEach((/** @type {any} */ each) => current.busy.set(each.email, each.busy.map(withTimes)));
      current.isLoaded = true;
      change();
    });
  }
}

/** A person's busy periods, without the time that the event itself takes. */
function busyOf(/** @type {Form} */ {original, time}, /** @type {Address} */ person) {
  const periods = availability.busy.get(person.email);
  const attends = original && (person.email === calendarOf(original.calendar)?.owner || original.attendees.some((each) => isSamePerson(each, person) && each.status !== 'DECLINED'));
  return !attends || original.isFree || original.time.zone !== time.zone ? periods : periods
    ?.flatMap((each) => [{...each, end: Math.min(each.end, original.time.start)}, {...each, start: Math.max(each.start, original.time.end)}])
    .filter((each) => each.start < each.end);
}

const overlaps = (/** @type {Span[]} */ periods, /** @type {number} */ start, /** @type {number} */ end) => periods.some((each) => each.start < end && start < each.end);

/** @returns {'busy' | 'free' | 'unknown'} */
function statusOf(/** @type {Form} */ form, /** @type {Address} */ person) {
  const busy = busyOf(form, person);
  return !busy ? 'unknown' : overlaps(busy, form.time.start, form.time.end) ? 'busy' : 'free';
}

const repeats = (/** @type {Form} */ form) => Boolean(form.repeat.frequency);

/** Checking a series takes the server long, so of the rooms that are only offered, just so many are. */
const MAX_OFFERED_CHECKS = 10;

/** A room is free only if it would accept all instances. @returns {'busy' | 'free' | 'unknown' | 'partlyBusy' | 'unbookable'} */
function roomStatusOf(/** @type {Form} */ form, /** @type {Checks} */ checks, /** @type {Address} */ room) {
  const check = checkOf(checks, room);
  if (statusOf(form, room) === 'busy' || check?.conflicts.includes(isoDate(form.time.start))) {
    return 'busy';
  }
  return !check ? (repeats(form) ? 'unknown' : statusOf(form, room)) : !check.isCheckable ? 'unbookable' : check.conflictCount ? 'partlyBusy' : 'free';
}

/** The next start in working hours at which all of the people are free. */
function nextFreeTime(/** @type {Form} */ form, /** @type {Address[]} */ people) {
  const length = form.time.end - form.time.start;
  const busy = people.flatMap((each) => busyOf(form, each) ?? []);
  /** @type {number[]} */
  const weekend = /** @type {any} */ (new Intl.Locale(t.locale)).getWeekInfo?.().weekend ?? [6, 7];
  return sequence(floorTo(form.time.start, HOUR / 2) + HOUR / 2, 7 * 48, HOUR / 2).find((start) =>
    !weekend.includes(weekdayOf(start) || 7) && start >= dayOf(start) + WORK_STARTS && start + length <= dayOf(start) + WORK_ENDS && !overlaps(busy, start, start + length));
}

/**
 * @param {Form} form
 * @param {object} planned the request's fields for the event's new time and rule
 * @param {(start: number) => void} moveTo
 */
export function attendeesView(form, planned, moveTo) {
  const owner = ownerOf(form);
  const checks = checkRooms(form, planned, [...form.attendees.filter(isKnownRoom), ...rooms.slice(0, repeats(form) ? MAX_OFFERED_CHECKS : 0)]);
  loadAvailability(form, [owner, ...form.attendees, ...rooms]);
  const required = [owner, ...form.attendees.filter((each) => !each.isOptional)];
  const proposal = required.some((each) => statusOf(form, each) === 'busy') && nextFreeTime(form, required);
  const otherRooms = rooms.filter((room) => !form.attendees.some((each) => isSamePerson(each, room)));
  const {from, length} = timelineOf(form.time);
  return html`<fieldset class="attendees"><legend>${t('attendees')}</legend>
    ${inputView(form)}${errorView(input.error)}
    ${otherRooms.length ? select('room', texts.addRoom, '', [['', texts.addRoom], ...otherRooms.map((each) => [each.email, `${nameOf(each)} – ${texts[roomStatusOf(form, checks, each)]}`])], (email) => add(form, {email})) : ''}
    <div class="scale soft" aria-hidden="true">${sequence(from, 4, length / 4).map((time) => html`<span>${formatter({hour: 'numeric'}).format(time)}</span>`)}</div>
    <ul>${personView(form, checks, owner, '')}${inLists(form.attendees).map((each) =>
      (isMember(each, form.attendees) ? personView(form, checks, each, '', 'member') : personView(form, checks, each, controlsView(form, each))))}</ul>
    ${proposal ? html`<button type="button" class="link" @click=${() => moveTo(proposal)}>${texts.nextFree(formatter({weekday: 'short', hour: 'numeric', minute: '2-digit'}).format(proposal))}</button>` : ''}
  </fieldset>`;
}

function inputView(/** @type {Form} */ form) {
  const typed = input.text.trim().toLowerCase();
  const matchingRooms = rooms.filter((each) => typed && !typed.includes('@') && nameOf(each).toLowerCase().includes(typed)).slice(0, 3);
  /** @type {import('../contacts.js').Suggestion[]} */
  const offered = [...suggestionsFor(typed).filter((each) => !matchingRooms.some((room) => isSamePerson(room, each))), ...matchingRooms];
  const pressed = (/** @type {KeyboardEvent} */ event) => {
    const step = {ArrowDown: 1, ArrowUp: offered.length - 1}[event.key];
    // Not on blur: the new rows would move a button away between the press and the release of a click.
    if (event.key === 'Tab' && !offered[input.highlighted] && firstBad(pastedAddresses(input.text)) === undefined) {
      addTyped(form);
      return;
    }
    if (event.key === 'Enter' && !event.isComposing) {
      offered[input.highlighted] ? accept(form, offered[input.highlighted]) : addTyped(form);
    } else if (event.key === 'Escape' && typed) {
      type('');
    } else if (step !== undefined && offered.length) {
      input.highlighted = input.highlighted < 0 ? 0 : (input.highlighted + step) % offered.length;
      change();
    } else {
      return;
    }
    event.preventDefault();
  };
  return html`<div class="completing"><input name="attendee" role="combobox" autocomplete="off" autocapitalize="none" dir="auto" placeholder=${texts.addPeople} aria-label=${texts.addPeople}
      aria-autocomplete="list" aria-controls="offered-attendees" aria-expanded=${offered.length > 0} aria-activedescendant=${offered[input.highlighted] ? `offered-attendee-${input.highlighted}` : nothing}
      .value=${live(input.text)} @input=${withValue(type)} @keydown=${pressed} @focus=${refreshContacts}>
    <ul class="offered" id="offered-attendees" role="listbox" aria-label=${t('known')} ?hidden=${!offered.length} @mousedown=${(/** @type {Event} */ event) => event.preventDefault()}>
      ${offered.map((each, index) => html`<li role="option" id="offered-attendee-${index}" aria-selected=${index === input.highlighted} @click=${() => accept(form, each)}>
        <bdi class="cut">${clean(each.name)}</bdi><bdi class="soft cut">${each.members ? t('groupOf', each.members.length) : clean(each.email)}</bdi></li>`)}</ul></div>`;
}

/** The hours that the bars show: 8 to 20 if the event is among them, else the whole day. */
function timelineOf(/** @type {Span} */ {start, end}) {
  const from = dayOf(start) + WORK_STARTS;
  return start >= from && end <= from + DAY / 2 ? {from, length: DAY / 2} : {from: dayOf(start), length: DAY};
}

function personView(/** @type {Form} */ form, /** @type {Checks} */ checks, /** @type {Address} */ person, /** @type {unknown} */ controls, kind = '') {
  const {from, length} = timelineOf(form.time);
  const place = (/** @type {Span} */ {start, end}) => `inset-inline-start: ${100 * (start - from) / length}%; width: ${100 * (end - start) / length}%`;
  const status = statusOf(form, person);
  const [verdict, isLoaded] = isKnownRoom(person) ? [roomStatusOf(form, checks, person), checks.isLoaded] : [status, availability.isLoaded];
  return html`<li class=${kind}><div class="person"><bdi class="grow cut" title=${clean(person.email)}>${nameOf(person)}</bdi>
      ${isLoaded ? html`<span class="small ${['free', 'unknown'].includes(verdict) ? 'soft' : 'wrong'}">${texts[verdict]}</span>` : ''}${controls}</div>
    <div class="timeline ${status}" aria-hidden="true">${busyOf(form, person)?.filter((each) => overlaps([each], from, from + length))
      .map((each) => html`<span title=${hoursOf(each)} .style=${place(each)}></span>`)}<b .style=${place(form.time)}></b></div>${obstacleView(checkOf(checks, person))}</li>`;
}

function controlsView(/** @type {Form} */ form, /** @type {Attendee} */ attendee) {
  const replace = (/** @type {Attendee[]} */ ...others) => {
    form.attendees = form.attendees.flatMap((each) => (each === attendee ? others : !others.length && isMemberOf(each, attendee) ? [] : each));
    if (attendee.isRoom && form.location === nameOf(attendee)) {
      form.location = nameOf(form.attendees.find((each) => each.isRoom));
    }
    change();
  };
  return html`${attendee.isRoom ? html`<span class="pill">${texts.room}</span>`
    : html`<button type="button" class="pill" @click=${() => replace({...attendee, isOptional: !attendee.isOptional})}>${attendee.isOptional ? texts.optional : texts.required}</button>`}
    ${iconButton('close', `${t('remove')}: ${nameOf(attendee)}`, () => replace())}`;
}
