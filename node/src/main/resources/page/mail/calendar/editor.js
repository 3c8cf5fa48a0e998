// The dialog that creates or edits an event. It sends only the fields that the user changed.
import {begin} from '../../parts/dialog.js';
import {guard, html, live} from '../../parts/html.js';
import {iconButton} from '../../parts/icons.js';
import {change} from '../../parts/state.js';
import {t} from '../texts.js';
import {askScope, scopesOf, timeJson} from './actions.js';
import {command, hasStatus, loadDetails, reference} from './api.js';
import {addTyped, attendeesView, hasTyped, isMember, isSamePerson, resetAttendees} from './attendees.js';
import {checkbox, errorView, select, withValue} from './fields.js';
import {longDate, reminderText, titleOf, zoneOptions} from './format.js';
import {calendarName, calendarOf, closeDialog, mayWrite, model, reload, update} from './model.js';
import {now, saveUserState, settings, userState, zone} from './preferences.js';
import {repeatFields} from './repeat-fields.js';
import {firstDayOf, followStart, readRule, writeRule} from './rule.js';
import {texts} from './texts.js';
import {DAY, HOUR, dayOf, endAt, floorTo, isShort, isoDate, isoTime, lastDayOf, parse} from './time.js';

/**
 * @typedef {import('./actions.js').Audience} Audience
 * @typedef {import('./api.js').Details} Details
 * @typedef {import('./time.js').Span} Span
 * @typedef {Pick<Details, 'calendar' | 'title' | 'location' | 'description' | 'time' | 'isPrivate' | 'isFree' | 'reminders' | 'attendees'> & {repeat: import('./rule.js').Repeat}} Fields
 * @typedef {Fields & {original?: Details, uid: string, error: string, isSaving: boolean, isEndDateFixed: boolean, beforeToggle?: Pick<Fields, 'time' | 'reminders'>}} Form
 *   `uid` is that of a new event; unless `isEndDateFixed`, the end's date follows from its time; `beforeToggle` is what "All day" last replaced
 */

export const REMINDERS = [0, 5, 10, 15, 30, 60, 120, 1440, 2880, 10080];

/** At 9:00 on the day, and one, two and seven days before. */
const ALL_DAY_REMINDERS = [-540, 900, 2340, 9540];
const MAX_REMINDERS = 5;

/** @type {Form} */
let form;

/** The fields as the dialog opened. @type {Fields} */
let initial;

const isEqual = (/** @type {unknown} */ one, /** @type {unknown} */ other) => JSON.stringify(one) === JSON.stringify(other);
const defaultReminders = (/** @type {boolean} */ isAllDay) => (isAllDay || !settings.reminder ? [] : [Number(settings.reminder)]);

/** The next full hour, on the day that is shown. @returns {Span} */
export function defaultSpan() {
  const start = model.day === dayOf(now()) ? floorTo(now(), HOUR) + HOUR : model.day + 9 * HOUR;
  return {start, end: start + HOUR, isAllDay: false};
}

function defaultCalendar() {
  const writable = model.calendars.filter(mayWrite);
  return (writable.find((each) => each.permission === 'OWNER' && !userState().hidden.includes(each.id)) ?? writable[0])?.id;
}

export function createEvent({start, end, isAllDay} = defaultSpan()) {
  if (defaultCalendar()) {
    open({
      calendar: defaultCalendar(), title: '', location: '', description: '', time: {start, end, isAllDay, zone: zone()},
      isPrivate: false, isFree: isAllDay, reminders: defaultReminders(isAllDay), attendees: [], repeat: readRule('', start),
    });
  }
}

export const editEvent = (/** @type {Details} */ event) => open(fieldsOf(event), event);

export function duplicateEvent(/** @type {Details} */ event) {
  const fields = fieldsOf(event);
  const repeat = fields.repeat.frequency === 'CUSTOM' ? readRule('', event.time.start) : followStart(fields.repeat, event.time.start);
  const attendees = fields.attendees.filter((each) => !isMember(each, fields.attendees));
  open({...fields, repeat, attendees, ...(!event.mayInvite && {calendar: defaultCalendar(), attendees: []})});
}

/** @returns {Fields} */
const fieldsOf = (/** @type {Details} */ {calendar, title, location, description, time, isPrivate, isFree, reminders, attendees, rule, regularStart}) =>
  ({calendar, title, location, description, time, isPrivate, isFree, reminders, attendees, repeat: readRule(rule, regularStart)});

/**
 * @param {Fields} fields
 * @param {Details=} original
 */
function open(fields, original) {
  initial = fields;
  form = {...fields, original, uid: crypto.randomUUID(), error: '', isSaving: false, isEndDateFixed: !isShort(fields.time)};
  resetAttendees();
  update({dialog: editorView});
}

function set(/** @type {Partial<Form>} */ changes) {
  Object.assign(form, changes);
  change();
}

/** The day that the rule is written for. An instance that was moved earlier does not move its series. */
const ruleStart = (start = form.time.start) => (form.original ? form.original.regularStart + dayOf(start) - dayOf(initial.time.start) : start);

/** An existing series moves as a whole; a new one keeps the weekdays that the user chose. */
const repeatFrom = (/** @type {Fields} */ {repeat, time}, /** @type {number} */ start) =>
  (dayOf(start) === dayOf(time.start) ? repeat : followStart(repeat, ruleStart(start), form.original?.rule ? (dayOf(start) - dayOf(time.start)) / DAY : 0));

function setStart(/** @type {number} */ start) {
  set({time: {...form.time, start, end: start + form.time.end - form.time.start}, repeat: repeatFrom(form, start)});
}

function setEnd(/** @type {number} */ end, /** @type {boolean} */ isNewDate) {
  const isEndDateFixed = form.isEndDateFixed || isNewDate;
  set({time: {...form.time, end: isEndDateFixed ? end : endAt(form.time.start, end)}, isEndDateFixed});
}

function setAllDay(/** @type {boolean} */ isAllDay) {
  const [first, last] = [dayOf(form.time.start), lastDayOf(form.time)];
  const {time, reminders} = form.beforeToggle ?? {time: {start: 9 * HOUR, end: 10 * HOUR, isAllDay}, reminders: defaultReminders(isAllDay)};
  const span = isAllDay ? {start: first, end: last + DAY} : {start: first + time.start - dayOf(time.start), end: last + time.end - lastDayOf(time)};
  set({time: {...form.time, ...span, isAllDay}, isEndDateFixed: !isShort(span), reminders, beforeToggle: {time: form.time, reminders: form.reminders}});
}

/**
 * The request that turns one state of the fields into another.
 * @param {Fields | undefined} before undefined for a new event
 * @param {Fields} after
 */
function changesBetween(before, after) {
  /** @type {Record<string, unknown>} */
  const changes = {};
  for (const name of /** @type {const} */ (['calendar', 'title', 'location', 'description', 'isPrivate', 'isFree', 'reminders', 'time'])) {
    if (!isEqual(before?.[name], after[name])) {
      changes[name] = name === 'time' ? timeJson(after.time) : after[name];
    }
  }
  // The server itself adapts a rule to another day.
  const rule = (/** @type {import('./rule.js').Repeat} */ repeat) => writeRule(repeat, ruleStart());
  const unchanged = before ? rule(repeatFrom(before, after.time.start)) : '';
  if (after.repeat.frequency !== 'CUSTOM' && rule(after.repeat) !== unchanged) {
    changes.rule = rule(after.repeat);
  }
  const invited = before?.attendees ?? [];
  const invite = after.attendees.filter((each) => !invited.some((old) => isSamePerson(old, each) && old.isOptional === each.isOptional && Boolean(old.list) === Boolean(each.list)));
  const uninvite = invited.filter((old) => !after.attendees.some((each) => isSamePerson(old, each))).map((each) => each.email);
  return Object.assign(changes, invite.length > 0 && {invite}, uninvite.length > 0 && {uninvite});
}

function submit(/** @type {Event} */ event) {
  event.preventDefault();
  if (!addTyped(form)) {
    return;
  }
  const {original, time, repeat} = form;
  const changes = changesBetween(original && initial, form);
  const firstDay = original?.instance ? dayOf(ruleStart()) : firstDayOf(repeat, ruleStart());
  if (changes.time && time.end < time.start + (time.isAllDay ? DAY : 0)) {
    set({error: texts.endsBeforeStart});
  } else if (changes.rule && repeat.ending === 'until' && parse(repeat.until) < firstDay) {
    set({error: original?.instance ? texts.endsBeforeStart : texts.endsBeforeFirst(longDate(firstDay))});
  } else if (!Object.keys(changes).length) {
    closeDialog();
  } else if (original?.instance) {
    saveSeries(original, changes);
  } else if (audiencesFor(changes).length) {
    askScope({title: texts.guestsChanged, button: texts.saveAndSend}, ['ALL'], (scope, audience) => save(changes, scope, audience), audiencesFor(changes));
  } else {
    save(changes, 'ALL');
  }
}

/**
 * Whom the user may tell of a new guest list. There is no choice if the time changes, or if no earlier guest remains.
 * @returns {Audience[]}
 */
function audiencesFor(/** @type {Record<string, unknown>} */ changes) {
  const has = (/** @type {string[]} */ ...names) => names.some((name) => name in changes);
  const hasEarlierGuest = form.original?.attendees.some((old) => !old.isRoom && form.attendees.some((each) => isSamePerson(old, each)));
  if (!hasEarlierGuest || !has('invite', 'uninvite') || has('time', 'rule')) {
    return [];
  }
  return has('title', 'location', 'description') ? ['ALL', 'CHANGED_GUESTS'] : ['CHANGED_GUESTS', 'ALL'];
}

function saveSeries(/** @type {Details} */ original, /** @type {Record<string, unknown>} */ changes) {
  const names = Object.keys(changes);
  const isOfSeries = (/** @type {string} */ name) => name === 'calendar' || name === 'isPrivate';
  const hasChoice = !names.every(isOfSeries) && mayWrite(calendarOf(original.calendar));
  // Splitting a meeting invites everybody again.
  const maySplit = !names.some(isOfSeries) && (!original.hasAttendees || names.some((name) => name !== 'reminders' && name !== 'isFree'));
  const scopes = scopesOf(original).filter((scope) => scope === 'ALL' || (hasChoice && (scope === 'THIS' ? !names.includes('rule') : maySplit)));
  const kept = (original.keptFields ?? []).filter((name) => name in changes).map((name) => texts[name]).sort().join(', ');
  const text = [changes.rule === '' ? texts.stopsRepeating : kept && texts.keptFields(kept), names.some(isOfSeries) && texts.wholeSeries].filter(Boolean).join(' ');
  askScope({title: texts.editSeries, text, button: scopes.length > 1 ? t('save') : texts.scopes.ALL, isDanger: changes.rule === ''}, scopes,
    (scope, audience) => save(changes, scope, audience), audiencesFor(changes));
}

async function save(/** @type {Record<string, unknown>} */ changes, /** @type {string} */ scope, /** @type {Audience | undefined} */ audience = undefined) {
  const saving = form;
  const {original, calendar, uid} = form;
  set({isSaving: true, error: ''});
  try {
    await (original ? saveOver(original, changes, {scope, audience}) : command('create', {calendar, uid, changes}));
    saveUserState({hidden: userState().hidden.filter((id) => id !== calendar)});
    await reload();
    if (form === saving && model.dialog === editorView) {
      closeDialog();
    }
  } catch (failure) {
    const isSavedAlready = !original && hasStatus(failure, 412);
    Object.assign(saving, {isSaving: false, error: isSavedAlready ? texts.savedAlready : /** @type {Error} */ (failure).message});
    change();
  }
}

/** Every reply of an attendee changes the event, so only a concurrent change of the same field is reported. */
async function saveOver(/** @type {Details} */ original, /** @type {Record<string, unknown>} */ changes, /** @type {{scope: string, audience?: Audience}} */ choices) {
  const saving = form;
  try {
    await command('save', {...reference(original), ...choices, changes});
  } catch (failure) {
    if (!hasStatus(failure, 412)) {
      throw failure;
    }
    const current = await loadDetails(original);
    saving.original = current;
    if (Object.keys(changesBetween(fieldsOf(original), fieldsOf(current))).some((name) => name in changes)) {
      throw new Error(texts.editConflict, {cause: failure});
    }
    await command('save', {...reference(current), ...choices, changes});
  }
}

const hasChanges = () => hasTyped() || Object.keys(changesBetween(initial, form)).length > 0;

function confirmDiscard(/** @type {Event} */ event) {
  if (event.cancelable && hasChanges()) {
    event.preventDefault();
    begin({title: texts.discardChanges, button: texts.discard, isDanger: true, run: async () => closeDialog()});
  }
}

/** A click can be refused like Escape. */
function cancel(/** @type {Event} */ event) {
  confirmDiscard(event);
  event.defaultPrevented || closeDialog();
}

/** What a room's answer depends on. */
function planned() {
  const {original, calendar} = form;
  const {time, rule} = changesBetween(original && initial, form);
  return {...(original ? reference(original) : {calendar}), zone: form.time.zone, changes: {time, rule}};
}

function editorView() {
  const {original} = form;
  const {mayEdit = true, mayInvite = true} = original ?? {};
  return html`<dialog class="event-editor ${mayInvite ? 'wide' : ''}" aria-labelledby="editor-title" ?data-unsaved=${hasChanges()} @cancel=${confirmDiscard} @close=${closeDialog}><form @submit=${submit}>
    <h2 id="editor-title">${!original ? texts.newEvent : mayEdit ? texts.editEvent : titleOf(original)}</h2>
    <div class="stacked">${mayEdit ? contentFields() : ''}${mayWrite(calendarOf(form.calendar)) ? calendarFields(mayEdit) : ''}${reminderFields()}</div>
    ${mayInvite ? attendeesView(form, planned(), setStart) : ''}
    <div class="ends">${errorView(form.error)}<button type="button" @click=${cancel}>${t('cancel')}</button>
      <button class="first" ?disabled=${form.isSaving}>${mayInvite && (form.attendees.length || hasTyped()) ? texts.saveAndSend : t('save')}</button></div>
  </form></dialog>`;
}

function contentFields() {
  const {time} = form;
  const textInput = (/** @type {'title' | 'location'} */ name) => html`<input name=${name} dir="auto" autocomplete="off" maxlength="1000" placeholder=${texts[name]} aria-label=${texts[name]}
    .value=${live(form[name].replaceAll('\n', ' '))} @input=${withValue((value) => set({[name]: value}))}>`;
  // People name the last day of an all-day event, not the day after it.
  const endOffset = time.isAllDay ? DAY : 0;
  return html`${textInput('title')}
    ${timeFields('start', time.start, setStart)}
    ${timeFields('end', time.end - endOffset, (end, isNewDate) => setEnd(end + endOffset, isNewDate))}
    <div class="pair">${checkbox('allDay', texts.allDay, time.isAllDay, setAllDay)}
      ${time.isAllDay ? '' : guard([time.zone], () => select('zone', texts.timeZone, time.zone, zoneOptions(time.zone), (value) => set({time: {...form.time, zone: value}})))}</div>
    ${repeatFields(form.repeat, ruleStart(), initial.repeat.frequency === 'CUSTOM', (repeat) => set({repeat}))}
    ${textInput('location')}
    <textarea name="description" rows="3" dir="auto" placeholder=${texts.description} aria-label=${texts.description}
      .value=${live(form.description)} @input=${withValue((description) => set({description}))}></textarea>`;
}

function timeFields(/** @type {'start' | 'end'} */ name, /** @type {number} */ time, /** @type {(time: number, isNewDate: boolean) => void} */ changed) {
  // A field is invalid while its year is being typed.
  const whenValid = (/** @type {(value: string) => string} */ complete) => (/** @type {any} */ {target}) => target.validity.valid && changed(parse(complete(target.value)), target.type === 'date');
  return html`<div class="pair" role="group" aria-label=${texts[name]}><span>${texts[name]}</span>
    <input type="date" name="${name}Date" aria-label=${texts.date} required min="1000-01-01" max="9998-12-31" .value=${isoDate(time)} @change=${whenValid((date) => `${date}T${isoTime(time)}`)}>
    ${form.time.isAllDay ? '' : html`<input type="time" name="${name}Time" aria-label=${texts.time} required .value=${isoTime(time)} @change=${whenValid((clock) => `${isoDate(time)}T${clock}`)}>`}</div>`;
}

function calendarFields(/** @type {boolean} */ mayEdit) {
  const isOwn = (/** @type {string} */ id) => calendarOf(id)?.permission === 'OWNER';
  const targets = model.calendars.filter((each) => mayWrite(each) && (!form.original || each.owner === calendarOf(initial.calendar)?.owner));
  return html`<div class="pair">
    ${select('calendar', t('calendar'), form.calendar, targets.map((each) => [each.id, calendarName(each)]), (calendar) => set({calendar, isPrivate: form.isPrivate && isOwn(calendar)}))}
    ${select('showAs', texts.showAs, form.isFree ? 'free' : 'busy', [['busy', texts.busy], ['free', texts.free]], (value) => set({isFree: value === 'free'}))}
    ${mayEdit && isOwn(form.calendar) ? checkbox('private', texts.private, form.isPrivate, (isPrivate) => set({isPrivate})) : ''}</div>
    ${form.isPrivate ? html`<small class="soft">${texts.privateHint}</small>` : ''}`;
}

function reminderFields() {
  const {reminders, time: {isAllDay}} = form;
  const others = (isAllDay ? ALL_DAY_REMINDERS : REMINDERS).filter((each) => !reminders.includes(each)).map((each) => [String(each), reminderText(each, isAllDay)]);
  return html`<div class="line reminder-fields" role="group" aria-label=${texts.reminders}>
    ${reminders.map((minutes) => html`<span class="pill">${reminderText(minutes, isAllDay)}
      ${iconButton('close', `${t('remove')}: ${reminderText(minutes, isAllDay)}`, () => set({reminders: reminders.filter((each) => each !== minutes)}))}</span>`)}
    ${reminders.length < MAX_REMINDERS ? select('reminder', texts.addReminder, '', [['', texts.addReminder], ...others], (value) => set({reminders: [...reminders, Number(value)]})) : ''}</div>`;
}
