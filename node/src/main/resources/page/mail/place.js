import {decoded} from '../parts/text.js';
import {account} from './jmap.js';
import {keyOfSearch, searchOf} from './searches.js';

// Where the reader is: it stands in the address, so that going back works, and a page that moves to another node stays there.

/**
 * @typedef {object} Place
 * @property {string} accountId whose folder or search it is: ids of folders and messages are unique only within an account
 * @property {string} folder id of a mailbox; '' while something is searched for
 * @property {string} sought
 * @property {string} thread the conversation that is read; '': none
 * @property {boolean} isSettings
 * @property {string} section 'contacts' or 'calendar'; '' in mail
 * @property {string[]} path what follows the section's name
 */

/** @returns {Place} */
export function here() {
  const parts = location.hash.slice(2).split('/').map(decoded);
  const [, shared] = parts[0] === 'shared' ? parts.splice(0, 2) : [];
  const [kind = '', what = '', thread = ''] = parts;
  const section = ['contacts', 'calendar'].includes(kind) ? kind : '';
  return {
    accountId: shared || account(),
    folder: kind === 'in' ? what : '',
    sought: kind === 'search' ? what : kind === 'found' ? searchOf(what) : '',
    thread: section ? '' : thread,
    section,
    path: parts.slice(1),
    isSettings: kind === 'settings',
  };
}

const part = encodeURIComponent;

const root = (/** @type {string} */ accountId) => (accountId === account() ? '#' : `#/shared/${part(accountId)}`);

export const folderLink = (/** @type {string} */ id, accountId = account()) => `${root(accountId)}/in/${part(id)}`;
export const searchLink = (/** @type {string} */ text) => `${root(here().accountId)}/found/${keyOfSearch(text)}`;
export const settingsLink = '#/settings';

/** The search behind the Starred view. */
export const STARRED = 'is:starred';
export const starredLink = `#/search/${part(STARRED)}`;

/** The list that is seen, with a conversation of it or none. */
export function threadLink(/** @type {string} */ thread) {
  const list = location.hash.split('/').slice(0, location.hash.startsWith('#/shared/') ? 5 : 3).join('/');
  return thread ? `${list}/${part(thread)}` : list;
}

/** The address of this place for another origin, which does not know the keys of searches. */
export const portableLink = () => location.hash.replace(/\/found\/[^/]*/, (link) => (here().sought ? `/search/${part(here().sought)}` : link));

/** A link may spell out a search. Its words then leave the browser's history. */
export function hideSearchWords() {
  const {sought, thread} = here();
  if (sought && sought !== STARRED) {
    history.replaceState(null, '', `${searchLink(sought)}${thread && `/${part(thread)}`}`);
  }
}

/** Goes there; what is passed over is no step to go back to. */
export function go(/** @type {string} */ link, isStep = true) {
  if (link !== location.hash) {
    isStep ? (location.hash = link) : location.replace(link);
  }
}
