// The copy of a draft in the Drafts folder. Messages are immutable, so each save creates one and destroys the one before.
import {notify} from '../parts/notice.js';
import {read} from './addresses.js';
import {fromOf, identityOf, loadIdentitiesOf, signatureOf} from './identities.js';
import {MAIL, Refused, account, ask, call, capability, from, set, userName} from './jmap.js';
import {folderFor} from './mailboxes.js';
import {Unreachable} from './reach.js';
import {cleaned} from './sanitize.js';
import {discardFolders} from './scope.js';
import {adoptFiles, copyEmails} from './sharing/transfer.js';
import {attachLogos} from './signature.js';
import {isPlain, textOf} from './text.js';
import {t} from './texts.js';

/** @typedef {import('./draft.js').Letter} Letter */

/** The list shows a new version a moment after it is saved. @type {Map<string, string>} */
const successors = new Map();

export const newId = () => `${crypto.randomUUID()}@${userName().split('@')[1] ?? 'localhost'}`;

/** How large the attachments of a message may be together (RFC 8621 1.3.1). @returns {number} */
export const maxAttachmentBytes = () => capability(MAIL)?.maxSizeAttachmentsPerEmail ?? Infinity;

export const tooLargeText = () => t('tooLarge', (Math.floor(maxAttachmentBytes() / 100_000) / 10).toLocaleString(t.locale));

/** The id of the latest version of a draft that this tab has saved. */
export function currentDraftId(/** @type {string} */ id) {
  let current = id;
  for (let steps = successors.size; steps > 0 && successors.has(current); steps--) {
    current = successors.get(current) ?? current;
  }
  return current;
}

/**
 * Saves a draft. Earlier versions are destroyed in a second request, because Email/set destroys even if its create fails.
 * @param {Letter} letter
 * @param {string=} sentAt its Date, if that is not now
 */
export async function putDraft(letter, sentAt) {
  await Promise.all([loadIdentitiesOf(letter), ownFiles(letter), ensureText(letter)]);
  const before = await versionsOf(letter);
  letter.isUncertain = true;
  const {id, files, replaced} = await create(letter, before, sentAt);
  letter.draft = id;
  replaced.forEach((each) => successors.set(each, id));
  if (files.length || replaced.length) {
    // A version that is gone already, or cannot be destroyed, does not make the save fail.
    const [saved] = await ask(
      ['Email/get', {ids: [id], properties: ['attachments'], bodyProperties: ['blobId', 'disposition', 'cid']}],
      ['Email/set', {destroy: replaced}],
    );
    useSavedParts(files, saved.list?.[0]?.attachments ?? []);
  }
  letter.isUncertain = false;
}

/** Takes the files of a shared message along at once, while the user has access to it. */
export async function ownFiles(/** @type {Letter} */ letter) {
  dropFiles(letter, await adoptFiles(letter.files));
}

/** Whether the saved version has been sent, which takes its $draft keyword. */
export async function wasSent(/** @type {Letter} */ letter) {
  const [{list}] = await call(['Email/get', {ids: [letter.draft], properties: ['keywords']}]);
  return list.some((/** @type {any} */ mail) => !mail.keywords.$draft);
}

/** Whether the saved version is gone, or only in Trash or Junk. */
export async function wasDeleted(/** @type {Letter} */ letter) {
  const [{list: [mail]}] = await call(['Email/get', {ids: [letter.draft], properties: ['mailboxIds']}]);
  return Object.keys(mail?.mailboxIds ?? {}).every((id) => discardFolders(account()).includes(id));
}

/** Destroys the saved versions, and the shared draft that it began as. */
export async function destroyDraft(/** @type {Letter} */ letter) {
  const ids = await versionsOf(letter);
  if (ids.length) {
    const [{list}] = await call(['Email/get', {ids, properties: ['keywords']}]);
    await set('Email', {destroy: draftIdsOf(list)});
  }
  await dropSharedDraft(letter);
}

/** Moves a saved draft back to the shared folder that it came from; failing that, it stays in the user's Drafts. */
export async function returnToShared(/** @type {Letter} */ letter) {
  const {draft, sharedDraft} = letter;
  try {
    if (draft && sharedDraft) {
      await copyEmails(account(), sharedDraft.accountId, [{id: draft, mailboxIds: sharedDraft.mailboxIds}]);
      await Promise.all([set('Email', {destroy: [draft]}), dropSharedDraft(letter)]);
    }
  } catch {
    notify(t('keptInOwnDrafts'));
  }
}

export async function dropSharedDraft(/** @type {Letter} */ letter) {
  const {sharedDraft} = letter;
  if (sharedDraft) {
    letter.sharedDraft = undefined;
    await ask(['Email/set', {accountId: sharedDraft.accountId, destroy: [sharedDraft.id]}]).catch(() => {});
  }
}

/** A form can be closed or sent before its editor has loaded, which otherwise derives the plain text. */
async function ensureText(/** @type {Letter} */ letter) {
  if (!letter.text) {
    const root = await cleaned(letter.html, false, () => '').catch(() => Promise.reject(new Unreachable('sanitizer')));
    letter.text ||= textOf(root);
  }
}

/** The ids of its saved versions. If the answer to a save was lost, they are found by their Message-ID. @returns {Promise<string[]>} */
async function versionsOf(/** @type {Letter} */ letter) {
  const known = letter.draft ? [letter.draft] : [];
  if (!letter.isUncertain) {
    return known;
  }
  const [, {list}] = await call(
    ['Email/query', {filter: {operator: 'AND', conditions: [{inMailbox: (await folderFor('drafts')).id}, {header: ['Message-ID', letter.id]}]}}],
    ['Email/get', {'#ids': from(0, 'Email/query', '/ids'), properties: ['messageId']}],
  );
  // The filter matches substrings.
  const found = list.filter((/** @type {any} */ mail) => mail.messageId?.[0] === letter.id).map((/** @type {any} */ mail) => mail.id);
  return [...new Set([...known, ...found])];
}

/**
 * Creates the new version. An attachment that the server no longer has must not keep the text from being saved.
 * @param {Letter} letter
 * @param {string[]} before
 * @param {string=} sentAt
 * @returns {Promise<{id: string, files: any[], replaced: string[]}>}
 */
async function create(letter, before, sentAt) {
  const mailboxIds = {[(await folderFor('drafts')).id]: true};
  if (letter.owner !== userName()) {
    throw new Refused('401');
  }
  const html = (await attachLogos(letter, signatureOf(letter)))(letter.html);
  const files = letter.files.filter((file) => file.disposition !== 'inline' || html.replaceAll('&amp;', '&').includes(`cid:${file.cid}`));
  const [{created, notCreated}, {list}] = await call(
    ['Email/set', {create: {draft: {mailboxIds, ...mailOf({...letter, html}, files), ...(sentAt ? {sentAt} : {})}}}],
    ['Email/get', {ids: before, properties: ['keywords']}],
  );
  if (created?.draft) {
    return {id: created.draft.id, files, replaced: draftIdsOf(list)};
  }
  const {type, description, notFound = []} = notCreated.draft;
  const missing = files.filter((file) => notFound.includes(file.blobId));
  if (!missing.length) {
    throw new Refused(type, description?.includes('maxSizeAttachmentsPerEmail') ? tooLargeText() : description);
  }
  dropFiles(letter, missing.filter((file) => !file.firstBlobId));
  missing.forEach((file) => Object.assign(file, {blobId: file.firstBlobId, firstBlobId: undefined}));
  return create(letter, before, sentAt);
}

/** Another client may have sent a draft meanwhile; it is then the copy in Sent, and stays. @returns {string[]} */
const draftIdsOf = (/** @type {any[]} */ mails) => mails.filter((mail) => mail.keywords.$draft).map((mail) => mail.id);

/** As an Email of JMAP (RFC 8621 4.6). */
function mailOf(/** @type {Letter} */ letter, /** @type {any[]} */ files) {
  const inHtml = !isPlain(letter.html);
  return {
    keywords: {$draft: true, $seen: true},
    messageId: [letter.id],
    ...(letter.inReplyTo ? {inReplyTo: letter.inReplyTo, references: letter.references} : {}),
    from: [fromOf(letter)],
    replyTo: identityOf(letter)?.replyTo ?? null,
    to: read(letter.to),
    cc: read(letter.cc),
    bcc: read(letter.bcc),
    subject: letter.subject,
    bodyValues: {text: {value: letter.text}, ...(inHtml ? {html: {value: letter.html}} : {})},
    textBody: [{partId: 'text', type: 'text/plain'}],
    ...(inHtml ? {htmlBody: [{partId: 'html', type: 'text/html'}]} : {}),
    attachments: files.map(({blobId, type, name, disposition, cid}) => ({blobId, type, name, disposition, ...(cid ? {cid} : {})})),
  };
}

/**
 * Points the files at their parts in the saved version: an upload expires after an hour, and the parts of a destroyed
 * version go with it. The first blob is remembered in case the saved version is discarded, or replaced by another tab.
 * @param {any[]} files
 * @param {{blobId: string, disposition: string | null, cid: string | null}[]} parts
 */
function useSavedParts(files, parts) {
  const [attached, attachedParts] = [files, parts].map((all) => all.filter((each) => each.disposition === 'attachment'));
  for (const file of files) {
    const part = attached.includes(file)
      ? attached.length === attachedParts.length && attachedParts[attached.indexOf(file)]
      : parts.find((each) => each.cid === file.cid);
    if (part) {
      Object.assign(file, {firstBlobId: file.firstBlobId ?? file.blobId, blobId: part.blobId});
    }
  }
}

/** Lists files that cannot be read as failed uploads, so that the message is not sent without them unnoticed. */
function dropFiles(/** @type {Letter} */ letter, /** @type {any[]} */ lost) {
  if (lost.length) {
    letter.files = letter.files.filter((file) => !lost.includes(file));
    letter.uploads = [...letter.uploads, ...lost.map(({name, cid}) => ({name, cid, error: t('attachAgain')}))];
    notify(t('filesLost', lost.map((file) => file.name).join(', ')));
  }
}
