// Sends the open draft, and takes it back on Undo.
import {begin} from '../parts/dialog.js';
import {notify, patience} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {firstBad, read} from './addresses.js';
import {confirmSend, inTurn, keep, saveLater, saveNow, trackedDrafts, untrack} from './autosave.js';
import {dropSharedDraft} from './draft-server.js';
import {open} from './draft.js';
import {identityOf, loadIdentitiesOf, teamOf} from './identities.js';
import {Refused, account, ask} from './jmap.js';
import {omissionsOf} from './omissions.js';
import {isOffline, reasonOf} from './reach.js';
import {cancel, maxDelayInSeconds, reportNotCanceled, submit} from './submissions.js';
import {longTime, t} from './texts.js';

/**
 * @typedef {import('./draft.js').Letter} Letter
 *
 * @typedef {object} Attempt one press of Send
 * @property {Letter} letter
 * @property {string=} sendAt
 * @property {{HOLDFOR: string} | {HOLDUNTIL: string} | null} hold
 * @property {number} startedAt
 * @property {boolean=} isUndone
 * @property {Promise<string>=} submission its id, from the moment that it is requested
 */

/** Seconds that a message is held beyond the undo period: the click must arrive, too. */
const UNDO_MARGIN_IN_SECONDS = 2;

/** Only the latest attempt offers Undo, in whatever order the answers arrive. @type {Attempt | undefined} */
let latest;

/**
 * Sends the open draft, unless a file or a recipient is missing.
 * @param {string=} sendAt a later time, in UTC
 */
export async function send(sendAt) {
  const {letter} = state;
  const obstacle = isOffline() ? t('sendOffline') : obstacleOf(letter);
  change({letterTrouble: obstacle});
  if (obstacle) {
    return;
  }
  const omissions = omissionsOf(letter);
  if (omissions.length) {
    begin({
      title: t('sendAnywayTitle'),
      text: omissions.map((key) => t(key)).join(' '),
      button: t('sendAnyway'),
      run: async () => void (state.letter === letter && sendConfirmed(letter, sendAt)),
    });
  } else {
    await sendConfirmed(letter, sendAt);
  }
}

async function sendConfirmed(/** @type {Letter} */ letter, /** @type {string | undefined} */ sendAt) {
  const held = patience() + UNDO_MARGIN_IN_SECONDS;
  /** @type {Attempt} */
  const attempt = {letter, sendAt, startedAt: Date.now(), hold: sendAt ? {HOLDUNTIL: sendAt} : maxDelayInSeconds() >= held ? {HOLDFOR: String(held)} : null};
  latest = attempt;
  letter.isSending = true;
  change({letter: null});
  keep(letter);
  // At once, or the Undo on the screen would still be that of the action before.
  const notice = offerUndo(attempt, t('sending'), 'busy');
  await inTurn(letter, () => run(attempt)).catch((failure) => reportFailure(attempt, failure));
  change(state.notice === notice ? {notice: null} : {});
}

function obstacleOf(/** @type {Letter} */ letter) {
  const failed = letter.uploads.find((each) => each.error);
  const all = [letter.to, letter.cc, letter.bcc].join(', ');
  const bad = firstBad(all);
  return failed ? t('fileMissing', failed.name) : letter.uploads.length ? t('stillAttaching') : bad ? t('badAddress', bad) : read(all).length ? '' : t('noRecipient');
}

async function run(/** @type {Attempt} */ attempt) {
  const {letter, sendAt, hold} = attempt;
  // A save that was under way may have found that an earlier attempt succeeded.
  if (!trackedDrafts().includes(letter)) {
    return;
  }
  if (await confirmSend(letter)) {
    if (trackedDrafts().includes(letter)) {
      open(letter, t('sentBeforeEdit'));
      saveLater(letter);
    }
    return;
  }
  await loadIdentitiesOf(letter);
  // What leaves must be what the form showed.
  if (teamOf(letter) && !identityOf(letter)) {
    throw new Error(t('checkAgain'));
  }
  await saveNow(letter, sendAt);
  if (attempt.isUndone) {
    keep(letter);
    return;
  }
  if (letter.uploads.length) {
    throw new Error(obstacleOf(letter));
  }
  letter.unconfirmedSend = 'unchanged';
  keep(letter);
  attempt.submission = submit(/** @type {string} */ (letter.draft), letter, [...read(letter.to), ...read(letter.cc), ...read(letter.bcc)], hold);
  await attempt.submission;
  letter.unconfirmedSend = undefined;
  untrack(letter);
  dropSharedDraft(letter);
  markAnswered(letter, true);
  if (attempt === latest && !attempt.isUndone) {
    // After a long wait, the user may no longer be looking.
    const isLate = Date.now() - attempt.startedAt > patience() * 1000;
    offerUndo(attempt, sendAt ? t('scheduledFor', longTime(sendAt)) : t('sentDone'), isLate ? 'lasting' : undefined);
  }
  dispatchEvent(new Event('changed'));
}

function reportFailure(/** @type {Attempt} */ {letter, isUndone, submission}, /** @type {Error} */ failure) {
  // After a lost answer or a server error, the message may have been accepted all the same.
  if (submission && failure instanceof Refused && !/^(?:5|server)/.test(failure.type)) {
    letter.unconfirmedSend = undefined;
  }
  if (submission || !isUndone) {
    letter.refused = failure instanceof Refused ? failure.recipients.map((email) => email.toLowerCase()) : [];
    const text = letter.unconfirmedSend ? t('sendUnconfirmed') : t('notSent', refusalOf(failure));
    open(letter, text);
    notify(text);
  }
  saveLater(letter);
}

/** Why a message was not sent, with the recipients at fault. */
function refusalOf(/** @type {Error} */ failure) {
  const addresses = failure instanceof Refused ? failure.recipients.join(', ') : '';
  if (failure.message === 'unknown recipients') {
    return t('unknownRecipients', addresses);
  }
  return failure.message.includes(addresses) ? reasonOf(failure) : `${addresses}: ${failure.message}`;
}

function offerUndo(/** @type {Attempt} */ attempt, /** @type {string} */ text, /** @type {import('../parts/notice.js').Notice['kind']} */ kind) {
  return attempt.hold ? notify(text, t('undo'), () => undo(attempt), kind) : notify(text, undefined, undefined, kind);
}

async function undo(/** @type {Attempt} */ attempt) {
  const {letter, submission} = attempt;
  attempt.isUndone = true;
  if (!submission) {
    open(letter);
    return;
  }
  // A failed submission has reopened the form already.
  const id = await submission.catch(() => '');
  if (id) {
    await cancel(id).then(() => {
      open(letter);
      markAnswered(letter, false);
    }, (failure) => reportNotCanceled(failure, () => undo(attempt)));
  }
}

function markAnswered(/** @type {Letter} */ {answered}, /** @type {boolean} */ isAnswered) {
  if (answered && !answered.hadKeyword) {
    ask(['Email/set', {accountId: answered.accountId ?? account(), update: {[answered.id]: {[`keywords/${answered.keyword}`]: isAnswered || null}}}]).catch(() => {});
  }
}
