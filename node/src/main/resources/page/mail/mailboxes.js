import {change, state} from '../parts/state.js';
import {clean} from './addresses.js';
import {call, set} from './jmap.js';
import {t} from './texts.js';

/** @typedef {{id: string, name: string, role: string | null, parentId: string | null, sortOrder: number, unreadEmails: number, unreadThreads: number, totalEmails: number, totalThreads: number}} Mailbox */

/** In the order that people look for them. */
export const ROLES = ['inbox', 'drafts', 'sent', 'archive', 'junk', 'trash'];

export async function loadFolders() {
  const [{list}] = await call(['Mailbox/get', {ids: null}]);
  change({folders: sorted(list)});
}

/** By role, then by name, each below the one that it is in. */
export function sorted(/** @type {Mailbox[]} */ all) {
  const place = (/** @type {Mailbox} */ each) => (each.role && ROLES.includes(each.role) ? ROLES.indexOf(each.role) : ROLES.length);
  // What is made by JMAP has 0 if nobody chose (RFC 8621 2), what is made by IMAP has 100.
  const order = (/** @type {Mailbox} */ each) => each.sortOrder || 100;
  /** @type {(parent: string | null, depth: number) => (Mailbox & {depth: number})[]} */
  const below = (parent, depth) =>
    all
      .filter((each) => each.parentId === parent)
      .sort((a, b) => place(a) - place(b) || order(a) - order(b) || a.name.localeCompare(b.name))
      .flatMap((each) => [{...each, depth}, ...below(each.id, depth + 1)]);
  return below(null, 0);
}

/** The mailbox of a role, if there is one. */
export const folderOf = (/** @type {string} */ role) => state.folders.find((/** @type {Mailbox} */ each) => each.role === role);

/** What people call it: ours have names in the reader's language. */
export const nameOf = (/** @type {Mailbox | undefined} */ folder) => (folder ? (ROLES.includes(folder.role ?? '') ? t(/** @type {any} */ (folder.role)) : clean(folder.name)) : '');

/** Its name with those above it, as IMAP and Sieve have it. @type {(folder: Mailbox) => string} */
export function wholeName({name, role, parentId}) {
  const parent = state.folders.find((/** @type {Mailbox} */ each) => each.id === parentId);
  const own = role === 'inbox' ? 'INBOX' : name;
  return parent ? `${wholeName(parent)}/${own}` : own;
}

/** The folder for archived or deleted mail and the like; it is made when it is first needed. */
export async function folderFor(/** @type {string} */ role) {
  if (!folderOf(role)) {
    await set('Mailbox', {create: {new: {name: t(/** @type {any} */ (role)), role, parentId: null}}});
    await loadFolders();
  }
  return folderOf(role);
}

/** Its name with those of its parents, as the user reads it. @type {(folder: Mailbox) => string} */
export function pathOf(folder) {
  const parent = state.folders.find((/** @type {Mailbox} */ each) => each.id === folder.parentId);
  return parent ? `${pathOf(parent)}/${nameOf(folder)}` : nameOf(folder);
}

/** The ids of the folders that a search means by `in:`: by path or role, else by their own name. @returns {string[]} */
export function foldersNamed(/** @type {string} */ text) {
  const wanted = text.toLowerCase();
  const having = (/** @type {(folder: Mailbox) => (string | null)[]} */ names) =>
    state.folders.filter((/** @type {Mailbox} */ each) => names(each).some((name) => name?.toLowerCase() === wanted)).map((/** @type {Mailbox} */ each) => each.id);
  const exact = having((each) => [pathOf(each), wholeName(each), each.role, each.role === 'junk' ? 'spam' : null]);
  return exact.length ? exact : having((each) => [each.name]);
}
