// The drafts that this tab is responsible for: the open one, and closed ones until the server has all of them. Each is
// stored in the browser at every change, and saved on the server a moment later, again and again if that fails.
import {notify} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {newId, putDraft, returnToShared, wasDeleted, wasSent} from './draft-server.js';
import {lockDraft, removeDraft, storeDraft} from './draft-store.js';
import {Refused, userName} from './jmap.js';
import {Unreachable, reasonOf} from './reach.js';
import {isStorageOf} from './storage.js';
import {t} from './texts.js';

/** @typedef {import('./draft.js').Letter} Letter */

const SAVE_AFTER_MS = 2500;
const RETRY_REFUSED_AFTER_MS = 30_000;

/** With the functions that release their locks. @type {Map<Letter, () => void>} */
const tracked = new Map();

/** @typedef {{queue: Promise<unknown>, timer: number, edits: number}} Work */

/** Outlives the tracking, which Undo begins again. @type {WeakMap<Letter, Work>} */
const works = new WeakMap();

function workOf(/** @type {Letter} */ letter) {
  const work = works.get(letter) ?? {queue: Promise.resolve(), timer: 0, edits: 0};
  works.set(letter, work);
  return work;
}

export const trackedDrafts = () => [...tracked.keys()];

export function track(/** @type {Letter} */ letter) {
  if (!tracked.has(letter)) {
    tracked.set(letter, lockDraft(letter));
  }
  keep(letter);
}

/** Forgets a draft that is saved, sent or discarded. */
export function untrack(/** @type {Letter} */ letter) {
  clearTimeout(workOf(letter).timer);
  removeDraft(letter);
  tracked.get(letter)?.();
  tracked.delete(letter);
  change(state.letter === letter ? {letter: null} : {});
}

/** Stops all saving before the page is left on purpose. What the browser has stored stays. */
export function abandonDrafts() {
  tracked.clear();
  change({letter: null});
}

/** Stores a draft in the browser, unless its author has logged out there. */
export function keep(/** @type {Letter} */ letter) {
  if (tracked.has(letter)) {
    letter.isKept = isStorageOf(letter.owner) && storeDraft(letter);
    change();
  }
}

/** Records that a draft's content has changed. */
export function markEdited(/** @type {Letter} */ letter) {
  workOf(letter).edits++;
  Object.assign(letter, {isSaved: false, isPrefilled: undefined, unconfirmedSend: letter.unconfirmedSend && 'edited'});
  keep(letter);
  saveLater(letter, letter.isClosed ? 0 : SAVE_AFTER_MS);
}

export function saveLater(/** @type {Letter} */ letter, delayInMs = SAVE_AFTER_MS) {
  const work = workOf(letter);
  clearTimeout(work.timer);
  work.timer = setTimeout(() => save(letter), delayInMs);
}

/**
 * Runs a task after the earlier ones of the same draft.
 * @template T
 * @param {Letter} letter
 * @param {() => Promise<T>} task
 */
export function inTurn(letter, task) {
  const work = workOf(letter);
  const done = work.queue.then(task);
  work.queue = done.catch(() => {});
  return done;
}

/** Saves a draft on the server. Never fails: the draft records an error, and is tried again. */
export function save(/** @type {Letter} */ letter) {
  clearTimeout(workOf(letter).timer);
  return inTurn(letter, async () => {
    if (!tracked.has(letter) || letter.isSending || letter.owner !== userName()) {
      return;
    }
    try {
      await confirmSend(letter);
      if (tracked.has(letter) && !letter.isSaved) {
        await saveNow(letter);
      }
      letter.saveError = undefined;
    } catch (failure) {
      retry(letter, /** @type {Error} */ (failure));
    }
    if (letter.isClosed && letter.isSaved && !letter.unconfirmedSend && !letter.uploads.length) {
      untrack(letter);
      await returnToShared(letter);
    }
    keep(letter);
  });
}

/** Saves what is waiting, when the network or the login is back. */
export const saveAll = () => Promise.all(trackedDrafts().filter((each) => workOf(each).timer || each.isClosed || each.isSending).map(save));

/**
 * Saves a draft whose turn it is.
 * @param {Letter} letter
 * @param {string=} sentAt its Date, if that is not now
 */
export async function saveNow(letter, sentAt) {
  const {edits} = workOf(letter);
  // If the page ends during the save, the next one must look for the version that it may have created.
  if (tracked.has(letter) && isStorageOf(letter.owner)) {
    storeDraft({...letter, isSaved: false, isUncertain: true});
  }
  letter.isSaved = false;
  await putDraft(letter, sentAt);
  letter.isSaved = workOf(letter).edits === edits;
}

/** The open draft is no longer saved once it has been deleted, here or in another client. */
export function checkOpenDraft() {
  const {letter} = state;
  if (letter?.draft && letter.isSaved) {
    inTurn(letter, async () => {
      if (letter.isSaved && await wasDeleted(letter) && state.letter === letter) {
        letter.isSaved = false;
        change({letterTrouble: t('draftDeleted')});
        keep(letter);
      }
    }).catch(() => {});
  }
}

/** If the answer to Send was lost, finds out what happened and tells the user. Returns whether the message was sent. */
export async function confirmSend(/** @type {Letter} */ letter) {
  if (!letter.unconfirmedSend) {
    return false;
  }
  const isSent = await wasSent(letter);
  const isEdited = letter.unconfirmedSend === 'edited';
  const outcome = !isSent ? t('notSent', t('interrupted')) : isEdited ? t('sentBeforeEdit') : t('sentDone');
  letter.unconfirmedSend = undefined;
  if (isSent && isEdited) {
    Object.assign(letter, {draft: undefined, id: newId()});
  } else if (isSent) {
    untrack(letter);
  }
  change(state.letter === letter ? {letterTrouble: outcome} : {});
  notify(outcome, undefined, undefined, 'lasting');
  return isSent;
}

function retry(/** @type {Letter} */ letter, /** @type {Error} */ failure) {
  const isLoggedOut = failure instanceof Refused && failure.type === '401';
  const isRefused = !isLoggedOut && !(failure instanceof Unreachable);
  if (isRefused && letter.saveError !== failure.message) {
    notify(t('notSaved', failure.message));
  }
  letter.saveError = isLoggedOut ? undefined : reasonOf(failure);
  saveLater(letter, isRefused ? RETRY_REFUSED_AFTER_MS : SAVE_AFTER_MS);
}
