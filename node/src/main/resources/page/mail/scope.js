// Which messages the open folder or search means. Rows, counts, actions and the open conversation all follow this.
import {ON_METADATA, around, canMatchIn, evaluate} from './filter.js';
import {allOf, browse} from './jmap.js';
import {folderOf, foldersIn, foldersNamed} from './mailboxes.js';
import {here} from './place.js';
import {BadSearch, filterOf} from './query.js';
import {t} from './texts.js';

/**
 * @typedef {import('./mails.js').Mail} Mail
 *
 * @typedef {object} Scope
 * @property {string} accountId
 * @property {import('./filter.js').Filter} filter
 * @property {string=} problem why the search is not understood; the filter then matches nothing
 */

/** The ids of Trash and Junk, whose messages show only where they are asked for. @returns {string[]} */
export const discardFolders = (/** @type {string} */ accountId) => ['trash', 'junk'].flatMap((role) => folderOf(role, accountId)?.id ?? []);

/** @returns {Scope} */
export function scopeHere() {
  const {accountId, sought, folder} = here();
  try {
    const options = {foldersNamed: (/** @type {string} */ name) => foldersNamed(name, accountId), skipped: discardFolders(accountId), locale: t.locale};
    return {accountId, filter: sought ? filterOf(sought, options) : {inMailbox: folder}};
  } catch (failure) {
    if (!(failure instanceof BadSearch)) {
      throw failure;
    }
    return {accountId, filter: {operator: 'OR', conditions: []}, problem: t(failure.reason, failure.message, new Date(2026, 11, 31).toLocaleDateString(t.locale))};
  }
}

/** Whether a scope has only messages of the folder with a role: it is that folder, or a search in it. */
export function isLimitedTo(/** @type {string} */ role, {accountId, filter} = scopeHere()) {
  const folders = foldersIn(accountId).filter(({id}) => canMatchIn(filter, [id]));
  return folders.length === 1 && folders[0].role === role;
}

/**
 * Finds the messages of some conversations that are in a scope.
 * @param {Scope} scope
 * @param {Mail[]} mails
 * @param {string[]} listed those that are known to match
 * @param {typeof browse} send
 * @returns {Promise<Set<string>>} their ids
 */
export async function matchesAmong({accountId, filter}, mails, listed = [], send = browse) {
  const matches = new Set([...listed, ...mails.filter((mail) => evaluate(filter, mail, ON_METADATA)).map(({id}) => id)]);
  const undecided = mails.filter((mail) => !matches.has(mail.id) && evaluate(filter, mail, ON_METADATA) === undefined);
  const wanted = new Set(undecided.map(({id}) => id));
  const query = {accountId, filter: {operator: 'AND', conditions: [around(undecided), filter]}, calculateTotal: true};
  for (let position = 0, hasMore = wanted.size > 0; hasMore;) {
    /** @type {{ids: string[], total: number}[]} */
    const [{ids, total}] = allOf(await send(['Email/query', {...query, position}]));
    ids.filter((id) => wanted.has(id)).forEach((id) => matches.add(id));
    position += ids.length;
    hasMore = ids.length > 0 && position < total;
  }
  return matches;
}
