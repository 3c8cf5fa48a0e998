// What the contacts page knows. Its address is #/contacts/ACCOUNT/SCOPE/CARD, and only the rows near the screen are loaded.
import {notify} from '../../parts/notice.js';
import {change} from '../../parts/state.js';
import {clean} from '../addresses.js';
import {CONTACTS, CONTACT_QUERIES, Refused, account, accountsWith, call, capability, from} from '../jmap.js';
import {go, here} from '../place.js';
import {reasonOf} from '../reach.js';
import {keyOfSearch, searchOf} from '../searches.js';
import {t} from '../texts.js';
import {texts} from './texts.js';

/**
 * @typedef {import('./card.js').Card} Card
 * @typedef {{id: string, accountId: string, name: string, isDefault: boolean, shareWith: object | null, myRights: Record<string, boolean>}} Book
 * @typedef {{books: Book[], groups: Card[], labels: string[], state: string}} Account
 * @typedef {{key: string, total: number, rows: Map<number, Card>}} List
 */

export const ROW_HEIGHT = 58;
const SPARE_ROWS = 30;
const MAX_GROUPS = 500;

export const page = {
  /** @type {Map<string, Account>} */
  accounts: new Map(),
  /** @type {List | null} */
  list: null,
  /** The open card, and the ids of its groups. @type {{accountId: string, card: Card, groups: string[]} | null} */
  open: null,
  /** @type {Set<string>} */
  selected: new Set(),
  search: '',
  firstRow: 0,
  /** How many members of the open group are outside its shared address book. */
  unsharedMembers: 0,
  error: '',
};

export function update(/** @type {Partial<typeof page>} */ changes) {
  Object.assign(page, changes);
  change();
}

/** A colleague's account is refused once none of its address books is shared any more. */
export function showError(/** @type {Error} */ failure, accountId = place().accountId) {
  const isRevoked = accountId !== account() && failure instanceof Refused && ['accountNotFound', 'accountNotSupportedByMethod'].includes(failure.type);
  if (isRevoked) {
    page.accounts.delete(accountId);
    change();
  }
  if (here().section === 'contacts' && accountId === place().accountId) {
    isRevoked ? leaveBook() : update({error: reasonOf(failure)});
  }
}

function leaveBook() {
  if (place().accountId !== account()) {
    change({sheet: null, question: null});
    notify(texts.bookGone);
  }
  go(linkTo('', 'all', account()), false);
}

/** A scope is `all`, or `book:`, `group:` or `label:` and its id. */
export function place() {
  const [accountId, written = 'all', card = ''] = here().section === 'contacts' ? here().path : [];
  const scope = written.replace(/^found:(.*)/, (_, key) => (searchOf(key) ? `label:${searchOf(key)}` : 'all'));
  return {accountId: accountId || account(), scope, kind: scope.split(':')[0], id: scope.slice(scope.indexOf(':') + 1), card};
}

export const linkTo = (card = '', scope = place().scope, accountId = place().accountId) =>
  `#/contacts/${[accountId, scope, card].filter(Boolean).map(encodeURIComponent).join('/')}`;

/** Like the words of a search, a label's name must not stay in the browser's history. */
export function hideLabel() {
  const {kind, id, card} = place();
  if (kind === 'label') {
    history.replaceState(null, '', linkTo(card, `found:${keyOfSearch(id)}`));
  }
}

export const filePath = (/** @type {string} */ accountId, /** @type {string} */ id) => `/jmap/contacts/${encodeURIComponent(accountId)}/${encodeURIComponent(id)}`;

/** @returns {Account} */
export const accountOf = (id = place().accountId) => page.accounts.get(id) ?? {books: [], groups: [], labels: [], state: ''};

export const isDirectory = (/** @type {string} */ accountId) => Boolean(capability(CONTACT_QUERIES, accountId)?.isDirectory);
export const bookOf = (/** @type {Card} */ card) => accountOf().books.find((book) => card.addressBookIds[book.id]);
export const openBook = () => accountOf().books.find((book) => place().scope === `book:${book.id}`);
export const openGroup = () => accountOf().groups.find((group) => place().scope === `group:${group.id}`);
export const mayWrite = (/** @type {Card} */ card) => Boolean(bookOf(card)?.myRights.mayWrite);

export const bookName = (/** @type {Book} */ book) =>
  (isDirectory(book.accountId) ? texts.directory : book.isDefault ? clean(book.name).replace(/^contacts(?=$| \()/i, t('contacts')) : clean(book.name));

/** Where a contact can go, the likeliest first. */
export function writableBooks() {
  const group = openGroup();
  const all = [group ? bookOf(group) : openBook(), ...accountOf().books, ...accountsWith(CONTACTS).flatMap(({id}) => accountOf(id).books)];
  return [...new Set(all)].flatMap((book) => (book?.myRights.mayWrite ? book : []));
}

/** Loads the open account, and leaves an address book that is gone. */
export async function loadPlace() {
  const [list, {accountId, kind, id}, known] = [linkTo(), place(), openGroup()];
  const bookId = kind === 'book' ? id : known && bookOf(known)?.id;
  const books = await loadAccount(accountId);
  if (list !== linkTo()) {
    return;
  }
  const group = openGroup();
  if (bookId && !group && !books.some((book) => book.id === bookId)) {
    leaveBook();
    return;
  }
  const count = group ? await countUnsharedMembers(accountId, group) : 0;
  if (list === linkTo()) {
    update({unsharedMembers: count});
  }
}

/** @returns {Promise<number>} */
async function countUnsharedMembers(/** @type {string} */ accountId, /** @type {Card} */ group) {
  const book = bookOf(group);
  const filter = {operator: 'AND', conditions: [{inGroup: group.id}, {operator: 'NOT', conditions: [{inAddressBook: book?.id}]}]};
  return book?.shareWith ? (await call(['ContactCard/query', {accountId, filter, limit: 0, calculateTotal: true}]))[0].total : 0;
}

/** Groups and labels are read again only if a card has changed. @returns {Promise<Book[]>} */
export async function loadAccount(/** @type {string} */ accountId) {
  const [{list}, {state}] = await call(['AddressBook/get', {accountId}], ['ContactCard/get', {accountId, ids: []}]);
  const books = list.map((/** @type {Book} */ book) => ({...book, accountId}));
  page.accounts.set(accountId, {...accountOf(accountId), books});
  change();
  if (state !== accountOf(accountId).state && [account(), place().accountId].includes(accountId)) {
    const [, groups, {keywords}] = await call(
      ['ContactCard/query', {accountId, filter: {kind: 'group'}, limit: MAX_GROUPS}],
      ['ContactCard/get', {accountId, '#ids': from(0, 'ContactCard/query', '/ids'), properties: ['name', 'addressBookIds']}],
      ['ContactCard/query', {accountId, limit: 0, listKeywords: true}],
    );
    page.accounts.set(accountId, {...accountOf(accountId), groups: groups.list, labels: keywords, state});
    change();
  }
  return books;
}

/** The arguments of the query behind the list. */
function query() {
  const {accountId, kind, id} = place();
  const scope = {book: {inAddressBook: id}, group: {inGroup: id}, label: {hasKeyword: id}}[kind];
  return {accountId, filter: {operator: 'AND', conditions: [{...scope, text: page.search}, {operator: 'NOT', conditions: [{kind: 'group'}]}]}};
}

export const isListCurrent = () => page.list?.key === JSON.stringify(query());

/** @returns {Promise<string[]>} */
export const listedIds = async (window = {}) => (await call(['ContactCard/query', {...query(), ...window}]))[0].ids;

const rowsPerScreen = () => Math.ceil(innerHeight / ROW_HEIGHT) + 2;

export const visibleRows = () => Array.from({length: rowsPerScreen()}, (_, index) => page.firstRow + index).filter((index) => index < (page.list?.total ?? 0));

let loading = Promise.resolve();
let isStale = false;

/** Loads the rows on the screen unless they are there. One request runs at a time, for where the list is by then. */
export function loadRows(hasChanged = false) {
  const {accountId} = place();
  isStale ||= hasChanged;
  loading = loading.then(async () => {
    if (!isStale && isListCurrent() && visibleRows().every((index) => page.list?.rows.has(index))) {
      return;
    }
    isStale = false;
    const [asked, position] = [query(), Math.max(0, page.firstRow - SPARE_ROWS)];
    const [{ids, total}, {list}] = await call(
      ['ContactCard/query', {...asked, position, limit: rowsPerScreen() + 2 * SPARE_ROWS, calculateTotal: true}],
      ['ContactCard/get', {accountId: asked.accountId, '#ids': from(0, 'ContactCard/query', '/ids'), properties: ['name', 'nicknames', 'emails', 'phones', 'organizations', 'media']}],
    );
    const key = JSON.stringify(asked);
    if (key === JSON.stringify(query())) {
      update({error: '', list: {key, total, rows: new Map(list.map((/** @type {Card} */ card) => [position + ids.indexOf(card.id), card]))}});
    }
  }).catch((failure) => showError(failure, accountId));
  return loading;
}

export async function loadCard() {
  const {accountId, card: id} = place();
  const card = id && (await call(['ContactCard/get', {accountId, ids: [id]}]))[0].list[0];
  const groups = card && (await call(['ContactCard/query', {accountId, filter: {hasMember: card.uid}}]))[0].ids;
  if (place().card === id && place().accountId === accountId) {
    update({open: card ? {accountId, card, groups} : null});
  }
}
