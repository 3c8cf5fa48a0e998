// The card of a calendar invitation, which the user's calendar answers. Where there is none, as in a shared mailbox, the
// page itself replies by mail (iMIP, RFC 6047).
import {html} from '../../parts/html.js';
import {icon} from '../../parts/icons.js';
import {notify} from '../../parts/notice.js';
import {change} from '../../parts/state.js';
import {clean, nameOf, written} from '../addresses.js';
import {answerInCalendar, isMarkedCancelled, statusOf, statusView} from '../calendar/invitation-status.js';
import {clock, zoneName} from '../calendar/format.js';
import {zone} from '../calendar/preferences.js';
import {texts} from '../calendar/texts.js';
import {findSender, fromOf, identitiesIn, identityOf, loadIdentities} from '../identities.js';
import {set} from '../jmap.js';
import {folderFor} from '../mailboxes.js';
import {isOwn, senderOf} from '../senders.js';
import {mayOn} from '../sharing/rights.js';
import {submit} from '../submissions.js';
import {t} from '../texts.js';
import {bytesOf, textOf} from './download.js';
import {readInvitation, replyTo, seriesClockOf, unfoldBytes} from './icalendar.js';

/** @typedef {import('./icalendar.js').Invitation} Invitation */

const MAX_ATTENDEES_SHOWN = 20;

/** The texts of each answer: its button, and what it means. */
const ANSWERS = /** @type {const} */ ([['ACCEPTED', 'accept', 'accepted'], ['TENTATIVE', 'maybe', 'tentative'], ['DECLINED', 'decline', 'declined']]);

/** The keyword that remembers an answer on the invitation's message. */
const keywordOf = (/** @type {string} */ status) => `itip-${status.toLowerCase()}`;

/** By blob id; null while it loads. @type {Map<string, {text: string, invitation: Invitation | null} | null>} */
const invitations = new Map();

let isSending = false;

/**
 * @param {any} mail
 * @param {import('../file-types.js').Part} part its calendar
 */
export function invitationView(mail, part) {
  if (!invitations.has(part.blobId)) {
    invitations.set(part.blobId, null);
    Promise.all([bytesOf(part), loadIdentities()]).then(([bytes]) => {
      const text = textOf(unfoldBytes(bytes), part);
      invitations.set(part.blobId, {text, invitation: readInvitation(text)});
      change();
    }, () => {
      // The calendar is still listed among the attachments.
    });
  }
  const attached = invitations.get(part.blobId);
  const {invitation = attached?.invitation} = statusOf(mail);
  return attached && invitation ? cardView(mail, invitation, attached.text) : '';
}

/**
 * @param {any} mail
 * @param {Invitation} invitation
 * @param {string} text
 */
function cardView(mail, invitation, text) {
  const {method, summary, location, organizer, attendees} = invitation;
  const {state, canAnswer, previous} = statusOf(mail);
  const isCancelled = method === 'CANCEL' || isMarkedCancelled(invitation.event) ? state !== 'CONFLICT' && state !== 'OUTDATED' : state === 'CANCELLED';
  const mayAnswer = state !== 'NONE' ? canAnswer : method === 'REQUEST' && mail.mailboxIds && organizer?.email && identitiesIn(mail.accountId).length && !isOwn(organizer, identitiesIn(mail.accountId));
  const changed = previous?.event.properties.find((each) => each.name === 'X-CHANGED')?.value.split(',') ?? [];
  const was = (/** @type {string} */ aspect, /** @type {(before: Invitation) => string | undefined} */ describe) =>
    (previous && changed.includes(aspect) ? html`<div class="soft small">${texts.previously} <del><bdi>${clean(describe(previous) ?? '') || texts.notSet}</bdi></del></div>` : '');
  const row = (/** @type {string} */ name, /** @type {unknown} */ value, /** @type {unknown} */ before = '') =>
    (value || before ? html`<dt class="soft">${name}</dt><dd>${value || texts.notSet}${before}</dd>` : '');
  return html`<section class="invitation" aria-label=${t('invitation')}>
    <h2 class="line">${icon('calendar')}<bdi class="grow">${clean(summary) || t('invitation')}</bdi>${isCancelled ? html`<span class="pill bad">${t('cancelled')}</span>` : ''}</h2>
    <dl>
      ${changed.includes('SUMMARY') ? row(texts.title, html`<bdi>${clean(summary)}</bdi>`, was('SUMMARY', (before) => before.summary)) : ''}
      ${row(t('when'), whenOf(invitation), was('TIME', whenOf))}
      ${row(t('repeats'), recurrenceOf(invitation), was('RRULE', recurrenceOf))}
      ${row(t('place'), location && html`<bdi>${clean(location)}</bdi>`, was('LOCATION', (before) => before.location))}
      ${row(t('organizer'), organizer && html`<bdi>${clean(written(organizer))}</bdi>`, was('ORGANIZER', (before) => before.organizer?.email))}
      ${row(t('attendees'), attendees.length > 0 && html`${attendees.slice(0, MAX_ATTENDEES_SHOWN).map((each) => attendeeView(mail, each))}${attendees.length > MAX_ATTENDEES_SHOWN ? `+${attendees.length - MAX_ATTENDEES_SHOWN}` : ''}`)}
    </dl>
    ${changed.some((aspect) => texts.changeNotes[aspect]) ? html`<p>${changed.flatMap((aspect) => texts.changeNotes[aspect] ?? []).join(' ')}</p>` : ''}
    ${statusView(mail, invitation, text)}
    ${mayAnswer
      ? html`<div class="line">${ANSWERS.map(([status, label]) => html`<button class=${answerIn(mail) === status ? 'first' : ''} aria-pressed=${answerIn(mail) === status}
          ?disabled=${isSending} @click=${() => answer(mail, invitation, status)}>${t(label)}</button>`)}</div>`
      : ''}</section>`;
}

const answerIn = (/** @type {any} */ mail) => statusOf(mail).answer ?? ANSWERS.find(([status]) => mail.keywords?.[keywordOf(status)])?.[0];
const meaningOf = (/** @type {string} */ status) => ANSWERS.filter(([each]) => each === status).map(([, , meaning]) => t(meaning))[0];

/**
 * @param {any} mail
 * @param {import('./icalendar.js').Person} person
 */
function attendeeView(mail, person) {
  const meaning = meaningOf((isOwn(person, identitiesIn(mail.accountId)) && answerIn(mail)) || person.status);
  return html`<div title=${clean(person.email)}><bdi>${nameOf(person)}</bdi> ${meaning ? html`<span class="soft small">${meaning}</span>` : ''}</div>`;
}

/** In the user's time zone. If the event's zone is unknown, its times are shown as written, with the zone's name. */
function whenOf(/** @type {Invitation} */ {start, end}) {
  const format = new Intl.DateTimeFormat(t.locale, {
    weekday: 'short', day: 'numeric', month: 'long', year: 'numeric',
    ...(start.isDate ? {} : {hour: 'numeric', minute: '2-digit'}),
    ...(start.isFloating ? {timeZone: 'UTC'} : {timeZone: zone(), timeZoneName: 'short'}),
  });
  // The end of an all-day event is the day after its last.
  const text = end ? format.formatRange(start.at, end.at.getTime() - (start.isDate ? 1 : 0)) : format.format(start.at);
  return start.isFloating && start.zone ? `${text} (${clean(start.zone)})` : text;
}

/** The rule's days are those of the event's own zone, which is named if it is not the user's. */
function recurrenceOf(/** @type {Invitation} */ invitation) {
  const {FREQ = '', INTERVAL = '1', BYDAY = '', COUNT} = invitation.recurrence ?? {};
  const {start, otherZone, lastDay} = seriesClockOf(invitation, zone());
  const unit = {HOURLY: 'hour', DAILY: 'day', WEEKLY: 'week', MONTHLY: 'month', YEARLY: 'year'}[FREQ];
  const date = (/** @type {number} */ time, /** @type {Intl.DateTimeFormatOptions} */ options) => new Date(time).toLocaleDateString(t.locale, {...options, timeZone: 'UTC'});
  // 1 January 2024 is a Monday.
  const weekdays = ['MO', 'TU', 'WE', 'TH', 'FR', 'SA', 'SU'].flatMap((day, index) => (BYDAY.split(',').includes(day) ? date(Date.UTC(2024, 0, 1 + index), {weekday: 'short'}) : []));
  return unit && [
    t('every', (Number(INTERVAL) || 1).toLocaleString(t.locale, {style: 'unit', unit, unitDisplay: 'long'})),
    weekdays.join(', '),
    otherZone && `${clock(start)} (${zoneName(clean(otherZone))})`,
    Number(COUNT) ? `${Number(COUNT)}×` : '',
    lastDay ? t('until', date(lastDay, {dateStyle: 'medium'})) : '',
  ].filter(Boolean).join(' · ');
}

/**
 * @param {any} mail
 * @param {Invitation} invitation
 * @param {string} status
 */
async function answer(mail, invitation, status) {
  isSending = true;
  change();
  try {
    await (statusOf(mail).canAnswer ? answerInCalendar(mail.id, status) : answerByMail(mail, invitation, status));
    notify(t('answerSent', nameOf(invitation.organizer)));
  } catch (refusal) {
    notify(t('notDone', /** @type {Error} */ (refusal).message));
  } finally {
    isSending = false;
    change();
  }
}

/**
 * @param {any} mail
 * @param {Invitation} invitation
 * @param {string} status
 */
async function answerByMail(mail, invitation, status) {
  await sendReply(mail, invitation, status);
  const keywords = ANSWERS.map(([each]) => [`keywords/${keywordOf(each)}`, each === status || null]);
  if (mayOn(mail, 'maySetKeywords')) {
    await set('Email', {accountId: mail.accountId, update: {[mail.id]: Object.fromEntries(keywords)}});
  }
  ANSWERS.forEach(([each]) => delete mail.keywords[keywordOf(each)]);
  mail.keywords[keywordOf(status)] = true;
}

/**
 * The reply goes to the organizer, from the address that was invited.
 * @param {any} mail
 * @param {Invitation} invitation
 * @param {string} status
 */
async function sendReply(mail, invitation, status) {
  const addressed = await findSender(mail);
  const own = invitation.attendees.filter((each) => isOwn(each, identitiesIn(mail.accountId)));
  const invited = own.find((each) => senderOf(each, identitiesIn(mail.accountId))?.identity === identityOf(addressed)?.id) ?? own[0];
  const sender = (invited && senderOf(invited, identitiesIn(mail.accountId))) ?? addressed;
  const from = fromOf(sender);
  const to = [{name: invitation.organizer?.name, email: invitation.organizer?.email ?? ''}];
  const subject = `${meaningOf(status)}: ${clean(invitation.summary)}`;
  const [{created}] = await set('Email', {create: {reply: {
    mailboxIds: {[(await folderFor('drafts')).id]: true},
    keywords: {$draft: true, $seen: true},
    from: [from], to, subject,
    bodyValues: {
      text: {value: `${subject}\n${whenOf(invitation)}\n`},
      calendar: {value: replyTo(invitation, {name: from.name, email: invited?.email ?? from.email, status}, new Date())},
    },
    bodyStructure: {type: 'multipart/alternative', subParts: [
      {partId: 'text', type: 'text/plain'},
      {partId: 'calendar', 'header:Content-Type': ' text/calendar; method=REPLY'},
    ]},
  }}});
  try {
    await submit(created.reply.id, sender, to, null);
  } catch (refusal) {
    await set('Email', {destroy: [created.reply.id]}).catch(() => {});
    throw refusal;
  }
}
