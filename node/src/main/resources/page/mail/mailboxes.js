import {change, state} from '../parts/state.js';
import {clean} from './addresses.js';
import {account, allOf, browse, set} from './jmap.js';
import {t} from './texts.js';

/**
 * @typedef {Record<'mayReadItems' | 'mayAddItems' | 'mayRemoveItems' | 'maySetSeen' | 'maySetKeywords' | 'mayCreateChild' | 'mayRename' | 'mayDelete' | 'mayShare', boolean>} Rights
 * @typedef {{id: string, accountId: string, name: string, role: string | null, parentId: string | null, sortOrder: number, unreadEmails: number, unreadThreads: number, totalEmails: number, totalThreads: number, myRights: Rights, shareWith?: object | null}} Mailbox
 */

/** In the order that people look for them. */
export const ROLES = ['inbox', 'snoozed', 'drafts', 'sent', 'archive', 'junk', 'trash'];

export async function loadFolders(accountId = account()) {
  const [{list}] = allOf(await browse(['Mailbox/get', {accountId, ids: null}]));
  const folders = sorted(list, accountId);
  change(accountId === account() ? {folders} : {shared: state.shared.map((/** @type {any} */ each) => (each.id === accountId ? {...each, folders} : each))});
}

const sharedAccount = (/** @type {string} */ accountId) => state.shared.find((/** @type {any} */ each) => each.id === accountId);

/** @returns {Mailbox[]} */
export const foldersIn = (/** @type {string} */ accountId) => (accountId === account() ? state.folders : sharedAccount(accountId)?.folders ?? []);

/** The address of a shared account; empty for the user's own. */
export const ownerOf = (/** @type {string} */ accountId) => clean(sharedAccount(accountId)?.name ?? '');

/** By role, then by name, each below the one that it is in. */
export function sorted(/** @type {Mailbox[]} */ all, /** @type {string} */ accountId) {
  const place = (/** @type {Mailbox} */ each) => (each.role && ROLES.includes(each.role) ? ROLES.indexOf(each.role) : ROLES.length);
  // What is made by JMAP has 0 if nobody chose (RFC 8621 2), what is made by IMAP has 100.
  const order = (/** @type {Mailbox} */ each) => each.sortOrder || 100;
  /** @type {(parent: string | null, depth: number) => (Mailbox & {depth: number})[]} */
  const below = (parent, depth) =>
    all
      .filter((each) => each.parentId === parent)
      .sort((a, b) => place(a) - place(b) || order(a) - order(b) || a.name.localeCompare(b.name))
      .flatMap((each) => [{...each, accountId, depth}, ...below(each.id, depth + 1)]);
  return below(null, 0);
}

/** The mailbox of a role, if there is one. */
export const folderOf = (/** @type {string} */ role, accountId = account()) => /** @type {any} */ (foldersIn(accountId).find((each) => each.role === role));

/** What people call it: ours have names in the reader's language. */
export const nameOf = (/** @type {Mailbox | undefined} */ folder) => (folder ? (ROLES.includes(folder.role ?? '') ? t(/** @type {any} */ (folder.role)) : clean(folder.name)) : '');

/** Its name with those above it, as IMAP and Sieve have it. @type {(folder: Mailbox) => string} */
export function wholeName({accountId, name, role, parentId}) {
  const parent = foldersIn(accountId).find((/** @type {Mailbox} */ each) => each.id === parentId);
  const own = role === 'inbox' ? 'INBOX' : name;
  return parent ? `${wholeName(parent)}/${own}` : own;
}

/** The folder for archived or deleted mail and the like; it is made when it is first needed. */
export async function folderFor(/** @type {string} */ role, accountId = account()) {
  if (!folderOf(role, accountId)) {
    await set('Mailbox', {accountId, create: {new: {name: t(/** @type {any} */ (role)), role, parentId: null}}});
    await loadFolders(accountId);
  }
  return folderOf(role, accountId);
}

/** Its name with those of its parents, as the user reads it. @type {(folder: Mailbox) => string} */
export function pathOf(folder) {
  const parent = foldersIn(folder.accountId).find((/** @type {Mailbox} */ each) => each.id === folder.parentId);
  return parent ? `${pathOf(parent)}/${nameOf(folder)}` : nameOf(folder);
}

/** Its path, and whose it is if it is shared. */
export const labelOf = (/** @type {Mailbox} */ folder) => [ownerOf(folder.accountId), pathOf(folder)].filter(Boolean).join(': ');

/** The ids of the folders that a search means by `in:`: by path or role, else by their own name. @returns {string[]} */
export function foldersNamed(/** @type {string} */ text, /** @type {string} */ accountId) {
  const {compare} = new Intl.Collator('en', {sensitivity: 'accent'});
  const having = (/** @type {(folder: Mailbox) => (string | null)[]} */ names) =>
    foldersIn(accountId).filter((/** @type {Mailbox} */ each) => names(each).some((name) => name && !compare(name, text))).map((/** @type {Mailbox} */ each) => each.id);
  const exact = having((each) => [pathOf(each), wholeName(each), each.role, each.role === 'junk' ? 'spam' : null]);
  return exact.length ? exact : having((each) => [each.name]);
}
