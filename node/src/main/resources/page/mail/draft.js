import {notify, patience} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {firstBad, read} from './addresses.js';
import {refreshContacts} from './contacts.js';
import {defaultSender, fromOf, identityOf, loadIdentitiesOf, signatureOf, teamOf} from './identities.js';
import {account, ask, call, from, set, userName} from './jmap.js';
import {folderFor} from './mailboxes.js';
import {here} from './place.js';
import {Unreachable} from './reach.js';
import {cleaned} from './sanitize.js';
import {adoptFiles, copyEmails} from './sharing/transfer.js';
import {cancel, maxDelayInSeconds, submit} from './submissions.js';
import {escaped, isPlain} from './text.js';
import {longTime, t} from './texts.js';

/**
 * A letter that is being written. Each stroke is kept in this browser, and a moment later on the server: whatever dies, it
 * goes on from there.
 *
 * @typedef {object} Letter
 * @property {string} id its Message-ID, from the first stroke to the sent mail: by it a draft is found whose saving was not confirmed
 * @property {string} to
 * @property {string} cc
 * @property {string} bcc
 * @property {string} subject
 * @property {string} html
 * @property {string} text the same without it
 * @property {any[]} files attachments, as JMAP has them
 * @property {string[]=} inReplyTo
 * @property {string[]=} references
 * @property {{id: string, accountId?: string, keyword: string}=} answered what it answers or forwards
 * @property {string=} draft id of the saved draft, which is always in the user's own account
 * @property {{id: string, accountId: string, mailboxIds: Record<string, true>}=} sharedDraft the draft of a shared account that it began as
 * @property {string=} identity
 * @property {string=} from the From address, if it is not the identity's own
 * @property {boolean=} isPrefilled it came from a URL and the user has not edited it: it is not autosaved
 */

const KEPT = 'staffetta-letter';
const KEEP_AFTER = 300;
const SAVE_AFTER = 2500;
/** Seconds that a letter is held beyond those in which it can be had back: the click must arrive, too. */
const ON_ITS_WAY = 2;

let keeping = 0;
let saving = 0;
/** @type {Promise<void>} one at a time */
let saved = Promise.resolve();

/** Each save replaces a draft by a new message, which the list shows a moment later. @type {Map<string, string>} */
const successors = new Map();

/** The id that a draft has once pending saves are done. */
export async function currentDraftId(/** @type {string} */ id) {
  await saved.catch(() => {});
  let current = id;
  for (let steps = successors.size; steps > 0 && successors.has(current); steps--) {
    current = successors.get(current) ?? current;
  }
  return current;
}

export const newId = () => `${crypto.randomUUID()}@${userName().split('@')[1] ?? 'localhost'}`;

/** The signature as it stands in a draft; the editor finds it by its class when the identity changes. */
export const signatureHtml = (/** @type {string} */ text) => (text ? `<div class="signature"><br>-- <br>${escaped(text.replace(/^-- ?\n/, ''))}</div>` : '');

/** Begins a letter. @param {Partial<Letter> & {text?: string}} about */
export function write({text = '', ...given} = {}) {
  const about = {...defaultSender(here().accountId), ...given};
  const body = () => `<div>${escaped(text) || '<br>'}</div>${signatureHtml(signatureOf(about))}${about.html ?? ''}`;
  const first = body();
  const letter = {id: newId(), to: '', cc: '', bcc: '', subject: '', files: [], ...about, text: '', html: first};
  open(letter);
  // The form does not wait for the signature, or keys typed meanwhile would run shortcuts. A new id gives it a new editor.
  loadIdentitiesOf(about).then(() => {
    if (state.letter === letter && letter.html === first && !letter.draft && body() !== first) {
      const hadFocus = document.activeElement?.matches('.editor');
      Object.assign(letter, {id: newId(), html: body()});
      change();
      hadFocus && focusOn('.editor');
    }
  }, () => {});
}

/** Moves the focus within the form, once that is drawn. */
export const focusOn = (/** @type {string} */ selector) =>
  queueMicrotask(() => /** @type {HTMLElement | null} */ (document.querySelector(`.compose ${selector}`))?.focus());

export function open(/** @type {Letter} */ letter) {
  if (state.letter) {
    saveAndReturn();
  }
  change({letter, isSaved: Boolean(letter.draft), isMenuOpen: false, letterTrouble: ''});
  focusOn(letter.to ? '.editor' : '[name=to]');
  refreshContacts();
  saved = saved.then(() => ownFiles(letter)).then(() => {}, () => {});
}

/** Takes the files of a shared message along at once, while the user has access to it. */
async function ownFiles(/** @type {Letter} */ letter) {
  const lost = await adoptFiles(letter.files);
  if (lost.length) {
    letter.files = letter.files.filter((file) => !lost.includes(file));
    notify(t('filesLost', lost.map((file) => file.name).join(', ')));
  }
  return lost.length;
}

/** A change of it, kept at once. */
export function edit(/** @type {Partial<Letter>} */ changes) {
  Object.assign(state.letter, changes, {isPrefilled: undefined});
  change({isSaved: false});
  clearTimeout(keeping);
  clearTimeout(saving);
  keeping = setTimeout(keep, KEEP_AFTER);
  saving = setTimeout(save, SAVE_AFTER);
}

export const keep = (letter = state.letter) => (letter ? localStorage.setItem(KEPT, JSON.stringify({...letter, owner: userName()})) : localStorage.removeItem(KEPT));

/** Goes on with what was being written when the page ended, unless somebody else wrote it. */
export async function goOn() {
  const {owner = userName(), ...letter} = JSON.parse(localStorage.getItem(KEPT) ?? '{}');
  if (letter.isPrefilled && owner === userName()) {
    const html = (await cleaned(letter.html, false, () => '')).querySelector('body')?.innerHTML ?? '';
    open({...letter, id: newId(), html, draft: undefined});
  } else if (letter.id && owner === userName()) {
    open(letter);
    saving = setTimeout(save, SAVE_AFTER);
  }
}

/** As a mail of JMAP (RFC 8621 4.6). */
async function mailOf(/** @type {Letter} */ letter, /** @type {string=} */ sentAt) {
  const inHtml = !isPlain(letter.html);
  const used = letter.files.filter((file) => file.disposition !== 'inline' || letter.html.replaceAll('&amp;', '&').includes(`cid:${file.cid}`));
  return {
    mailboxIds: {[(await folderFor('drafts')).id]: true},
    keywords: {$draft: true, $seen: true},
    messageId: [letter.id],
    ...(letter.inReplyTo ? {inReplyTo: letter.inReplyTo, references: letter.references} : {}),
    ...(sentAt ? {sentAt} : {}),
    from: [fromOf(letter)],
    replyTo: identityOf(letter)?.replyTo ?? null,
    to: read(letter.to),
    cc: read(letter.cc),
    bcc: read(letter.bcc),
    subject: letter.subject,
    bodyValues: {text: {value: letter.text}, ...(inHtml ? {html: {value: letter.html}} : {})},
    textBody: [{partId: 'text', type: 'text/plain'}],
    ...(inHtml ? {htmlBody: [{partId: 'html', type: 'text/html'}]} : {}),
    attachments: used.map(({blobId, type, name, disposition, cid}) => ({blobId, type, name, disposition, ...(cid ? {cid} : {})})),
  };
}

/** Saves it on the server, in place of what was there. */
export function save() {
  clearTimeout(saving);
  const {letter} = state;
  if (letter) {
    saved = saved.then(() => put(letter)).catch((refusal) => {
      if (!(refusal instanceof Unreachable)) {
        notify(t('notSaved', refusal.message));
      }
      if (state.letter === letter) {
        saving = setTimeout(save, SAVE_AFTER);
      }
    });
  }
  return saved;
}

/**
 * @param {Letter & {isUncertain?: boolean}} letter
 * @param {string=} sentAt its Date, if that is not now
 */
async function put(letter, sentAt) {
  await Promise.all([loadIdentitiesOf(letter), ownFiles(letter)]);
  const written = JSON.stringify(letter);
  const before = letter.isUncertain ? await earlier(letter) : letter.draft ? [letter.draft] : [];
  letter.isUncertain = true;
  const [{created}] = await set('Email', {create: {draft: await mailOf(letter, sentAt)}, destroy: before});
  letter.isUncertain = false;
  letter.draft = created.draft.id;
  before.forEach((/** @type {string} */ id) => successors.set(id, created.draft.id));
  if (state.letter === letter) {
    keep();
    change({isSaved: JSON.stringify({...letter, draft: undefined, isUncertain: undefined}) === JSON.stringify({...JSON.parse(written), draft: undefined, isUncertain: undefined})});
  }
}

/** Saves the open draft. If it began as a shared one, it goes back there; failing that, it stays in the user's Drafts. */
function saveAndReturn() {
  const {letter} = state;
  saved = save().then(async () => {
    const {draft, sharedDraft, isUncertain} = letter;
    if (draft && sharedDraft && !isUncertain) {
      await copyEmails(account(), sharedDraft.accountId, [{id: draft, mailboxIds: sharedDraft.mailboxIds}]);
      await Promise.all([set('Email', {destroy: [draft]}), dropSharedDraft(letter)]);
    }
  }).catch(() => notify(t('keptInOwnDrafts')));
  return saved;
}

async function dropSharedDraft(/** @type {Letter} */ letter) {
  const {sharedDraft} = letter;
  if (sharedDraft) {
    letter.sharedDraft = undefined;
    await ask(['Email/set', {accountId: sharedDraft.accountId, destroy: [sharedDraft.id]}]).catch(() => {});
  }
}

/** Its drafts, where an answer was lost. */
async function earlier(/** @type {Letter} */ letter) {
  const [, {list}] = await call(
    ['Email/query', {filter: {operator: 'AND', conditions: [{inMailbox: (await folderFor('drafts')).id}, {header: ['Message-ID', letter.id]}]}}],
    ['Email/get', {'#ids': from(0, 'Email/query', '/ids'), properties: ['messageId']}],
  );
  // The filter matches substrings.
  return list.filter((/** @type {any} */ mail) => mail.messageId?.[0] === letter.id).map((/** @type {any} */ mail) => mail.id);
}

/** Closes the window; what is written stays among the drafts. Done when it is there. */
export function close() {
  const {letter} = state;
  const isEmpty = !letter.to && !letter.subject && !letter.files.length && !letter.draft && !letter.text.replace(/^-- [\s\S]*/m, '').trim();
  const done = isEmpty ? saved : saveAndReturn();
  end();
  return done;
}

function end() {
  clearTimeout(saving);
  clearTimeout(keeping);
  change({letter: null});
  keep();
}

/** Deletes it, with a way back. */
export async function discard() {
  const {letter} = state;
  end();
  await saved;
  if (letter.draft) {
    await set('Email', {destroy: [letter.draft]}).catch(() => {});
  }
  await dropSharedDraft(letter);
  notify(t('discarded'), t('undo'), () => open({...letter, draft: undefined}));
}

/**
 * Sends it, unless a file or a recipient is missing; for some seconds it can be had back.
 * @param {string=} sendAt a later time, in UTC
 */
export async function send(sendAt) {
  const {letter} = state;
  const all = [letter.to, letter.cc, letter.bcc].join(', ');
  const bad = firstBad(all);
  const wrong = state.uploads.length ? t('stillAttaching') : bad ? t('badAddress', bad) : read(all).length ? '' : t('noRecipient');
  change({letterTrouble: wrong});
  if (wrong) {
    return;
  }
  end();
  keep(letter);
  try {
    saved = saved.then(async () => {
      await loadIdentitiesOf(letter);
      // What leaves must be what the form showed.
      if ((await ownFiles(letter)) || (teamOf(letter) && !identityOf(letter))) {
        throw new Error(t('checkAgain'));
      }
      await put(letter, sendAt);
    });
    await saved;
    await submitDraft(letter, sendAt);
  } catch (refusal) {
    saved = Promise.resolve();
    open(letter);
    notify(t('notSent', refusal instanceof Unreachable ? t('alone') : /** @type {Error} */ (refusal).message));
    return;
  }
  if (!state.letter) {
    keep();
  }
}

/**
 * @param {Letter} letter
 * @param {string=} sendAt
 */
async function submitDraft(letter, sendAt) {
  const held = patience() + ON_ITS_WAY;
  const hold = sendAt ? {HOLDUNTIL: sendAt} : maxDelayInSeconds() >= held ? {HOLDFOR: String(held)} : null;
  const id = await submit(/** @type {string} */ (letter.draft), letter, [...read(letter.to), ...read(letter.cc), ...read(letter.bcc)], hold);
  dropSharedDraft(letter);
  if (letter.answered) {
    ask(['Email/set', {accountId: letter.answered.accountId ?? account(), update: {[letter.answered.id]: {[`keywords/${letter.answered.keyword}`]: true}}}]);
  }
  notify(sendAt ? t('scheduledFor', longTime(sendAt)) : t('sentDone'), hold ? t('undo') : undefined,
    () => cancel(id).then(() => open(letter), () => notify(t('tooLate'))));
  dispatchEvent(new Event('changed'));
}
