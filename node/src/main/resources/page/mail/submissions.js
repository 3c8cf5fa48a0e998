// Sending a stored draft, now or later (RFC 8621 7).
import {notify, patience} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {fromOf, identityOf, teamOf} from './identities.js';
import {Refused, SUBMISSION, account, call, capability, from, set} from './jmap.js';
import {folderFor, folderOf} from './mailboxes.js';
import {reasonOf} from './reach.js';
import {t} from './texts.js';

/** @typedef {{id: string, emailId: string, sendAt: string}} Submission */

const UNDO_SLACK_IN_SECONDS = 15;

/** How long the server can hold a message. @returns {number} */
export const maxDelayInSeconds = () => capability(SUBMISSION)?.maxDelayedSend ?? 0;

/**
 * Submits a draft and moves it to Sent. Mail from a team is submitted in the user's own account too; when it
 * leaves, the server files a copy in the team's Sent.
 * @param {string} emailId
 * @param {import('./senders.js').Sender} sender
 * @param {{email: string}[]} recipients
 * @param {{HOLDFOR: string} | {HOLDUNTIL: string} | null} hold RFC 4865
 * @returns {Promise<string>} the id of the submission
 */
export async function submit(emailId, sender, recipients, hold) {
  const identity = identityOf(sender);
  return create(emailId, (teamOf(sender) ? identityOf({}) : identity)?.id, {
    mailFrom: {email: fromOf(sender).email, parameters: hold},
    rcptTo: [...recipients, ...(identity?.bcc ?? [])].map(({email}) => ({email, parameters: null})),
  });
}

/** A patch that moves a message between the folders of two roles, and leaves its other copies. */
const refiling = async (/** @type {string} */ source, /** @type {string} */ target) =>
  ({[`mailboxIds/${(await folderFor(source)).id}`]: null, [`mailboxIds/${(await folderFor(target)).id}`]: true});

/** @returns {Promise<string>} */
async function create(/** @type {string} */ emailId, /** @type {string | undefined} */ identityId, /** @type {object} */ envelope) {
  const [{created}] = await set('EmailSubmission', {
    create: {message: {emailId, identityId, envelope}},
    onSuccessUpdateEmail: {'#message': {...await refiling('drafts', 'sent'), 'keywords/$draft': null}},
  });
  return created.message.id;
}

/** Cancels a pending submission and makes its message a draft again. Fails if it has been sent. */
export async function cancel(/** @type {string} */ id) {
  await set('EmailSubmission', {
    update: {[id]: {undoStatus: 'canceled'}},
    onSuccessUpdateEmail: {[id]: {...await refiling('sent', 'drafts'), 'keywords/$draft': true}},
  });
  change({scheduled: state.scheduled.filter((/** @type {Submission} */ each) => each.id !== id)});
}

const isTooLate = (/** @type {Error} */ failure) => failure instanceof Refused && ['cannotUnsend', 'notFound'].includes(failure.type);

/** As cancel(), but answers false if the message has left. */
export const unschedule = (/** @type {Submission} */ {id}) => cancel(id).then(() => true, (failure) => (isTooLate(failure) ? false : Promise.reject(failure)));

/** Schedules a message as it was before its submission was cancelled. Answers false if it stays a draft: its time has passed, or the server refuses. */
export async function reschedule(/** @type {Submission} */ {id, sendAt}, /** @type {string} */ emailId) {
  const [{list: [before]}, {list: [mail]}] = await call(
    ['EmailSubmission/get', {ids: [id], properties: ['identityId', 'envelope']}],
    ['Email/get', {ids: [emailId], properties: ['mailboxIds', 'keywords']}],
  );
  // It was not cancelled, or an earlier attempt has succeeded although its answer was lost.
  if (mail && !mail.keywords.$draft) {
    return true;
  }
  if (!before || !mail?.mailboxIds[folderOf('drafts')?.id] || Date.parse(sendAt) <= Date.now()) {
    return false;
  }
  const mailFrom = {email: before.envelope.mailFrom.email, parameters: {HOLDUNTIL: sendAt}};
  return create(emailId, before.identityId, {...before.envelope, mailFrom}).then(() => true, (failure) => (failure instanceof Refused ? false : Promise.reject(failure)));
}

/** Says why cancel() failed. Unless the message has left, the notice offers to try again. */
export function reportNotCanceled(/** @type {Error} */ failure, /** @type {() => unknown} */ retry) {
  isTooLate(failure) ? notify(t('tooLate')) : notify(t('notCanceled', reasonOf(failure)), t('retry'), retry);
}

/** Loads the submissions that have not been sent yet. */
export async function loadScheduled() {
  const [, {list}] = await call(
    ['EmailSubmission/query', {filter: {undoStatus: 'pending'}}],
    ['EmailSubmission/get', {'#ids': from(0, 'EmailSubmission/query', '/ids'), properties: ['emailId', 'sendAt']}],
  );
  change({scheduled: list});
}

/**
 * The pending submission of a message, unless it is held only for the undo period.
 * @param {{id: string, accountId: string, receivedAt: string}} mail
 * @returns {Submission | undefined}
 */
export const scheduleOf = (mail) => state.scheduled.find((/** @type {Submission} */ each) =>
  each.emailId === mail.id && mail.accountId === account() && Date.parse(each.sendAt) - Date.parse(mail.receivedAt) > (patience() + UNDO_SLACK_IN_SECONDS) * 1000);
