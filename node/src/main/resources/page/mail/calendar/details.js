// The dialog that shows one event.
import {html} from '../../parts/html.js';
import {icon, iconButton} from '../../parts/icons.js';
import {allWritten, clean, nameOf, written} from '../addresses.js';
import {write} from '../draft.js';
import {userName} from '../jmap.js';
import {linked} from '../letter.js';
import {t} from '../texts.js';
import {remove, report, respond} from './actions.js';
import {loadDetails, reference} from './api.js';
import {inLists, isMember, isMemberOf} from './attendees.js';
import {duplicateEvent, editEvent} from './editor.js';
import {descriptionText, hoursOf, reminderText, ruleText, titleOf, whenOf, zoneName} from './format.js';
import {calendarName, calendarOf, closeDialog, colorOf, mayWrite, model, update} from './model.js';
import {checkOf, checkRooms, obstacleView} from './room-check.js';
import {texts} from './texts.js';

/**
 * @typedef {import('./api.js').Attendee} Attendee
 * @typedef {import('./api.js').Details} Details
 */

const ANSWERS = /** @type {const} */ ([['ACCEPTED', 'accept', 'accepted'], ['TENTATIVE', 'maybe', 'tentative'], ['DECLINED', 'decline', 'declined']]);

export const showDetails = (/** @type {import('./api.js').CalendarEvent} */ event) =>
  loadDetails(event).then((details) => update({dialog: model.dialog ?? (() => detailsView(details)), selection: null}), report);

export const mayDelete = (/** @type {import('./api.js').CalendarEvent} */ event) => mayWrite(calendarOf(event.calendar)) && !event.isMasked;

function detailsView(/** @type {Details} */ event) {
  const {time, organizer, attendees, location, url} = event;
  const calendar = calendarOf(event.calendar);
  const hasNoRoom = event.isRoomDeclined && !event.isCancelled;
  const checks = checkRooms(event, reference(event), attendees.filter((each) => event.mayInvite && !event.isCancelled && each.isRoom && each.status === 'DECLINED'));
  // The rule's days are those of the event's own zone.
  const ownZone = time.start === event.start ? '' : html` <bdi>(${zoneName(time.zone)})</bdi>`;
  const row = (/** @type {string} */ name, /** @type {unknown} */ value) => (value ? html`<dt class="soft">${name}</dt><dd>${value}</dd>` : '');
  return html`<dialog class="event-details" aria-labelledby="event-title" .style=${`--color: ${colorOf(event.calendar)}`} @close=${closeDialog}><form method="dialog">
    <div class="pair"><h2 id="event-title" class="grow"><bdi>${titleOf(event)}</bdi></h2>
      ${event.isCancelled ? html`<span class="pill bad">${t('cancelled')}</span>` : ''}${event.isPrivate ? html`<span class="pill">${texts.private}</span>` : ''}
      ${iconButton('close', t('close'), closeDialog)}</div>
    <dl>
      ${row(t('when'), html`${whenOf(event)}${ownZone && html`<div class="soft small">${hoursOf(time)}${ownZone}</div>`}`)}
      ${row(t('repeats'), event.rule && [ruleText(event.rule, event.regularStart), ownZone])}
      ${row(t('place'), (location || hasNoRoom) && html`<bdi class=${event.isLocationDeclined ? 'lost' : ''}>${linked(clean(location))}</bdi>${hasNoRoom ? html`<div class="wrong small">${texts.roomDeclined}</div>` : ''}`)}
      ${row(texts.link, url && html`<bdi>${linked(clean(url))}</bdi>`)}
      ${row(t('calendar'), calendar && html`<bdi>${calendarName(calendar)}</bdi>`)}
      ${row(texts.reminders, event.reminders.map((each) => reminderText(each, event.isAllDay)).join(' · '))}
      ${row(t('organizer'), organizer && html`<bdi>${clean(written(organizer))}</bdi>`)}
      ${row(t('attendees'), attendees.length > 0 && inLists(attendees).map((each) => [attendeeView(each, attendees), obstacleView(checkOf(checks, each))]))}
    </dl>
    ${event.description ? html`<div class="text" dir="auto">${linked(descriptionText(event.description))}</div>` : ''}
    ${event.answer && mayWrite(calendar) && !event.isCancelled ? html`<div class="line">${ANSWERS.map(([answer, label]) => html`<button type="button"
      class=${answer === event.answer ? 'first' : ''} aria-pressed=${answer === event.answer} @click=${() => respond(event, answer, t(label))}>${t(label)}</button>`)}</div>` : ''}
    ${event.isMasked ? '' : html`<div class="ends">
      ${attendees.length ? iconButton('sent', texts.writeToAttendees, () => writeToAttendees(event)) : ''}
      ${iconButton('copy', texts.duplicate, () => duplicateEvent(event))}
      ${mayDelete(event) ? html`<button type="button" @click=${() => remove(event)}>${icon('trash')}${t('delete')}</button>` : ''}
      <button type="button" @click=${() => editEvent(event)}>${icon('write')}${mayWrite(calendar) ? texts.edit : texts.reminders}</button></div>`}
  </form></dialog>`;
}

function attendeeView(/** @type {Attendee} */ attendee, /** @type {Attendee[]} */ all) {
  const meaning = ANSWERS.find(([answer]) => answer === attendee.status)?.[2];
  const isList = attendee.isList || all.some((each) => isMemberOf(each, attendee));
  const answer = attendee.isUndelivered ? texts.undelivered : meaning ? t(meaning) : isList ? texts.list : texts.unanswered;
  const notes = [attendee.isRoom && texts.room, attendee.isOptional && texts.optional, answer];
  return html`<div class=${isMember(attendee, all) ? 'member' : ''} title=${clean(attendee.email)}><bdi>${nameOf(attendee)}</bdi>
    <span class="small ${attendee.isUndelivered || meaning === 'declined' ? 'wrong' : 'soft'}">${notes.filter(Boolean).join(' · ')}</span></div>`;
}

function writeToAttendees(/** @type {Details} */ {organizer, attendees, title}) {
  closeDialog();
  write({to: allWritten([...(organizer ? [organizer] : []), ...attendees].filter((each) => !each.isRoom && !isMember(each, attendees) && each.email !== userName())), subject: clean(title)});
}
