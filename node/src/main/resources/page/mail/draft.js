// Opens, edits, closes and discards the message in the compose form.
import {notify} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {decoded} from '../parts/text.js';
import {inTurn, keep, markEdited, save, saveAll, saveLater, track, untrack} from './autosave.js';
import {refreshContacts} from './contacts.js';
import {destroyDraft, newId, ownFiles} from './draft-server.js';
import {takeAbandonedDrafts} from './draft-store.js';
import {defaultSender, loadIdentitiesOf, signatureOf} from './identities.js';
import {isSupport, userName} from './jmap.js';
import {here} from './place.js';
import {reasonOf} from './reach.js';
import {cleaned} from './sanitize.js';
import {escaped} from './text.js';
import {t} from './texts.js';

/**
 * What a message that is being written consists of.
 *
 * @typedef {object} Content
 * @property {string} id its Message-ID, which no other tab uses; it finds the versions whose saving was not confirmed
 * @property {string} to
 * @property {string} cc
 * @property {string} bcc
 * @property {string} subject
 * @property {string} html
 * @property {string} text the same as plain text; empty until the editor has loaded
 * @property {string=} signature the one that it began with, without white space
 * @property {any[]} files attachments, as JMAP has them
 * @property {string[]=} inReplyTo
 * @property {string[]=} references
 * @property {{id: string, accountId?: string, keyword: string, hadKeyword?: boolean}=} answered what it answers or forwards
 * @property {string=} draft id of the saved draft, which is always in the user's own account
 * @property {{id: string, accountId: string, mailboxIds: Record<string, true>}=} sharedDraft the draft of a shared account that it began as
 * @property {string=} identity
 * @property {string=} from the From address, if it is not the identity's own
 * @property {boolean=} isPrefilled it came from a URL and the user has not edited it: it is not autosaved
 *
 * @typedef {object} Progress how far it is from being safe on the server
 * @property {string} key names its entry in the browser's storage
 * @property {string} owner the user who writes it
 * @property {import('./attach.js').Upload[]} uploads
 * @property {boolean=} isKept the browser has stored its latest text
 * @property {boolean=} isSaved the server has its latest text
 * @property {boolean=} isUncertain the server may have versions other than `draft`
 * @property {string=} saveError why the last save failed
 * @property {string[]=} refused the recipients that the server refused, in lower case
 * @property {boolean=} isClosed
 * @property {boolean=} isSending
 * @property {'unchanged' | 'edited'=} unconfirmedSend set from the submission until its outcome is known
 *
 * @typedef {Content & Progress} Letter
 */

/** The signature as it stands in a draft; the editor finds it by its class when the identity changes. */
export const signatureHtml = (/** @type {import('./signature.js').Signature | undefined} */ signature) =>
  (signature ? `<div class="signature"><br>-- <br>${signature.html}</div>` : '');

/** Begins a letter. @param {Partial<Content>} about */
export function write({text = '', ...given} = {}) {
  const about = {...defaultSender(here().accountId), ...given};
  const body = () => `<div>${escaped(text) || '<br>'}</div>${signatureHtml(signatureOf(about))}${about.html ?? ''}`;
  const first = body();
  const letter = letterOf({id: newId(), to: '', cc: '', bcc: '', subject: '', files: [], ...about, text: '', html: first, signature: signatureText(about)});
  open(letter);
  // The form does not wait for the signature, or keys typed meanwhile would run shortcuts. A new id gives it a new editor.
  loadIdentitiesOf(about).then(() => {
    if (state.letter === letter && letter.html === first && !letter.draft && body() !== first) {
      const hadFocus = document.activeElement?.matches('.editor');
      Object.assign(letter, {id: newId(), html: body(), text: '', signature: signatureText(about)});
      keep(letter);
      hadFocus && focusOn('.editor');
    }
  }, () => {});
}

/**
 * Begins the message that a mailto: URL describes (RFC 6068).
 * @param {string} link
 * @param {Partial<Content>=} about such as its sender
 */
export function writeTo(link, about) {
  // A plus sign is not a space here.
  const {pathname, searchParams} = new URL(link.replaceAll('+', '%2B'));
  const field = (/** @type {string} */ name) => [...searchParams].filter(([key]) => key.toLowerCase() === name).map(([, value]) => value);
  const list = (/** @type {string[]} */ addresses) => addresses.filter(Boolean).join(', ');
  write({...about, to: list([decoded(pathname), ...field('to')]), cc: list(field('cc')), bcc: list(field('bcc')), subject: field('subject')[0] ?? '', text: field('body')[0] ?? ''});
}

/** A new draft of this tab. @returns {Letter} */
export const letterOf = (/** @type {Content} */ content) =>
  ({uploads: [], isSaved: Boolean(content.draft), ...content, key: crypto.randomUUID(), owner: userName()});

/** Moves the focus within the form, once that is drawn. */
export const focusOn = (/** @type {string} */ selector) =>
  queueMicrotask(() => /** @type {HTMLElement | null} */ (document.querySelector(`.compose ${selector}`))?.focus());

/** Shows a draft in the form, in place of the one that is there. */
export function open(/** @type {Letter} */ letter, letterTrouble = '') {
  if (isSupport()) {
    notify(t('readOnly'));
    return;
  }
  if (state.letter !== letter) {
    close();
  }
  Object.assign(letter, {isClosed: false, isSending: false});
  track(letter);
  change({letter, isEditorMissing: false, isMenuOpen: false, composeSize: '', typing: null, letterTrouble});
  focusOn(letter.to ? '.editor' : '[name=to]');
  refreshContacts();
  inTurn(letter, () => ownFiles(letter)).then(() => keep(letter), () => {});
}

/** Changes the open draft. */
export function edit(/** @type {Partial<Content>} */ changes) {
  markEdited(Object.assign(state.letter, changes));
}

/** Closes the form. Its draft stays in the browser until the server has it, with all its uploads. */
export function close() {
  const {letter} = state;
  if (letter && isEmpty(letter)) {
    untrack(letter);
  } else if (letter) {
    change({letter: null});
    saveClosed(letter);
  }
}

function saveClosed(/** @type {Letter} */ letter) {
  letter.isClosed = true;
  track(letter);
  save(letter);
}

/** Whether a draft was never saved, and has nothing but the signature. */
export function isEmpty(/** @type {Letter} */ letter) {
  const {to, cc, bcc, subject, draft, isUncertain, files, uploads = []} = letter;
  const text = letter.text.replace(/\s/g, '');
  const hasOwnImage = letter.html.split('<img').length > signatureHtml(signatureOf(letter)).split('<img').length;
  return !(to || cc || bcc || subject || draft || isUncertain || files.length || uploads.length || hasOwnImage)
    && (!text || text === letter.signature || text === signatureText(letter));
}

const signatureText = (/** @type {import('./senders.js').Sender} */ sender) => `--${signatureOf(sender)?.text.replace(/\s/g, '') ?? ''}`;

/** Deletes the open draft, with a way back. */
export async function discard() {
  const {letter} = state;
  untrack(letter);
  try {
    await inTurn(letter, () => destroyDraft(letter));
  } catch (failure) {
    saveClosed(letter);
    notify(t('notDiscarded', reasonOf(/** @type {Error} */ (failure))));
    return;
  }
  notify(t('discarded'), t('undo'), () => {
    open(Object.assign(letter, {draft: undefined, isSaved: false, unconfirmedSend: undefined}));
    isEmpty(letter) || saveLater(letter);
  });
}

/** After a login, goes on with this tab's drafts and with those that a closed or reloaded tab has left. */
export async function goOn() {
  saveAll();
  await takeAbandonedDrafts(async (stored) => {
    if (stored.isPrefilled) {
      const html = (await cleaned(stored.html, false, () => '')).querySelector('body')?.innerHTML ?? '';
      open(letterOf({...stored, id: newId(), html, text: '', draft: undefined}));
    } else {
      restore(stored);
    }
  });
}

function restore(/** @type {Letter} */ stored) {
  const uploads = (stored.uploads ?? []).map((each) => ({...each, error: t('attachAgain')}));
  const letter = Object.assign(letterOf(stored), {uploads, isSending: false, saveError: undefined});
  const trouble = stored.isSending && !stored.unconfirmedSend ? t('notSent', t('interrupted')) : '';
  if (letter.isClosed || state.letter) {
    isEmpty(letter) || saveClosed(letter);
    trouble && notify(trouble);
  } else {
    open(letter, trouble);
    isEmpty(letter) || saveLater(letter, 0);
  }
}
