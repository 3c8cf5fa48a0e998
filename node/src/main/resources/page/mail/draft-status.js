// Tells the user where a draft is that the server does not have.
import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {trackedDrafts} from './autosave.js';
import {storedDrafts} from './draft-store.js';
import {isEmpty, open} from './draft.js';
import {isOffline} from './reach.js';
import {longTime, t} from './texts.js';

/** @typedef {import('./draft.js').Letter} Letter */

const isUnsaved = (/** @type {Letter} */ letter) => Boolean(!letter.isSaved || letter.uploads?.length) && !isEmpty(letter);
const isOnlyInMemory = (/** @type {Letter} */ letter) => !letter.isKept && isUnsaved(letter);

/** Whether any tab, open or closed, has something that the server lacks. */
export const hasUnsavedDrafts = () => [...trackedDrafts(), ...storedDrafts()].some((each) => each.isSending || isUnsaved(each));

/** Has the browser ask before the page is left, if that would lose text or a file, or leave a message unsent. */
export function warnBeforeLeaving(/** @type {BeforeUnloadEvent} */ event) {
  if (document.querySelector('[data-unsaved]') || trackedDrafts().some((each) => each.isSending || isOnlyInMemory(each) || each.uploads.some(({file}) => file))) {
    event.preventDefault();
  }
}

/** Where the unsaved drafts are; empty if there are none. */
export function whereKept(letters = trackedDrafts()) {
  return letters.some(isOnlyInMemory) ? t('keptInTab') : letters.some(isUnsaved) ? t('keptInBrowser') : '';
}

/** The lines above the page: the connection, each closed draft that is not saved yet, and each message that waits to be sent. */
export function statusView() {
  const waiting = trackedDrafts().filter((each) => state.isIn && ((each.isSending && state.isAlone) || (each.isClosed && (state.isAlone || each.saveError || each.uploads.length))));
  return html`${state.isAlone ? html`<p class="alone" role="status">${isOffline()
    ? `${t('offline', longTime(new Date(state.offlineMail.savedAt).toISOString()))} ${whereKept()}`
    : `${t('alone')} ${whereKept()} ${t('reconnecting')}`}</p>` : ''}
    ${state.waitingForIndex && !state.isAlone ? html`<p class="alone" role="status">${t('indexing')}</p>` : ''}
    ${waiting.length ? html`<ul class="unsaved" aria-live="polite">${waiting.map((letter) => html`<li class="line">
      <b class="cut" dir="auto">${t('draft')}: ${letter.subject || t('noSubject')}</b><span class="grow">${problemOf(letter)}</span>
      <button ?hidden=${letter.isSending} @click=${() => open(letter)}>${t('openDraft')}</button></li>`)}</ul>` : ''}`;
}

/** Why a draft is not saved, and where it is instead. */
export const saveErrorOf = (/** @type {Letter} */ letter) => `${t('notSaved', letter.saveError?.replace(/\.?$/, '.'))} ${whereKept([letter])}`;

function problemOf(/** @type {Letter} */ letter) {
  const failed = letter.uploads.find((each) => each.error);
  if (letter.isSending) {
    return t('sendWaiting');
  }
  if (letter.unconfirmedSend) {
    return t('sendUnconfirmed');
  }
  if (failed) {
    return t('notAttached', failed.name, failed.error);
  }
  return state.isAlone ? t('notSavedYet') : letter.saveError ? saveErrorOf(letter) : t('stillAttaching');
}
