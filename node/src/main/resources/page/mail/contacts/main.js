// The contacts section; see ../sections.js.
import {begin} from '../../parts/dialog.js';
import {html, nothing} from '../../parts/html.js';
import {icon} from '../../parts/icons.js';
import {state} from '../../parts/state.js';
import {CONTACTS, account, accountsWith, refreshSession} from '../jmap.js';
import {go} from '../place.js';
import {t} from '../texts.js';
import {addBook, addGroup, deleteCards} from './actions.js';
import {displayName} from './card.js';
import {detailView} from './detail.js';
import {openEditor} from './editor.js';
import {openImport} from './import.js';
import {followScroll, listView, resetList, scroller, selectRows, step, toggle} from './list.js';
import {accountOf, bookName, hideLabel, linkTo, loadAccount, loadCard, loadPlace, loadRows, mayWrite, page, place, showError, update} from './model.js';
import {loadTexts, texts} from './texts.js';

const style = new Promise((onload, onerror) => {
  document.head.append(Object.assign(document.createElement('link'), {rel: 'stylesheet', href: new URL('contacts.css', import.meta.url).href, onload, onerror}));
});

export const load = () => Promise.all([loadTexts(), style]);

const find = (/** @type {string} */ selector) => /** @type {HTMLElement | null} */ (document.querySelector(selector));

/** The link of the list that is shown; '' after another section, where changes were not followed. */
let shownList = '';

addEventListener('hashchange', () => {
  shownList = location.hash.startsWith('#/contacts') ? shownList : '';
});
addEventListener('resize', () => scroller() && followScroll());

export async function arrive() {
  hideLabel();
  if (shownList !== linkTo()) {
    shownList = linkTo();
    resetList();
    update({list: null, open: null, unsharedMembers: 0});
    await refresh();
  } else {
    await loadCard().catch(showError);
    if (!state.isWide) {
      (find('section.contact') ?? scroller())?.focus();
    }
  }
}

/** An account that is not open may be slow or fail without harm. */
export async function refresh() {
  // Each batch of an import is a change. Its dialog refreshes when it closes.
  if (state.sheet && find('.contact-import')) {
    return;
  }
  await refreshSession().catch(() => {});
  const {accountId} = place();
  const loading = Promise.all([loadRows(true), loadPlace(), loadCard()]).catch((failure) => showError(failure, accountId));
  accountsWith(CONTACTS).filter(({id}) => id !== accountId).forEach(({id}) => loadAccount(id).catch((failure) => showError(failure, id)));
  await loading;
}

export const view = () => html`<main class="section contacts ${page.open ? 'has-open' : ''}">${listView()}${detailView()}</main>`;

function accountView(/** @type {string} */ accountId) {
  const {books, groups, labels} = accountOf(accountId);
  const itemView = (/** @type {string} */ scope, /** @type {import('../../parts/icons.js').IconName} */ symbol, /** @type {string} */ name, isShared = false) => html`<li>
    <a href=${linkTo('', scope, accountId)} title=${name} aria-current=${linkTo('', scope, accountId) === linkTo() ? 'page' : nothing}>${icon(symbol)}<bdi class="grow cut">${name}</bdi>
      ${isShared ? html`<span class="soft is-shared" role="img" aria-label=${t('shared')}>${icon('people')}</span>` : ''}</a></li>`;
  return html`<ul>${accountId === account() ? itemView('all', 'list', texts.all) : ''}
    ${books.map((book) => itemView(`book:${book.id}`, 'folder', bookName(book), Boolean(book.shareWith)))}
    ${groups.map((group) => itemView(`group:${group.id}`, 'people', displayName(group) || texts.unnamed))}
    ${labels.map((label) => itemView(`label:${label}`, 'label', label))}</ul>`;
}

export const sidebar = () => html`
  <button class="first write" title="${texts.newContact} (c)" @click=${() => openEditor()}>${icon('add')} ${texts.newContact}</button>
  ${accountView(account())}
  <div class="contact-commands"><button class="plain soft" @click=${addGroup}>${icon('add')} ${texts.newGroup}</button>
    <button class="plain soft" @click=${addBook}>${icon('add')} ${texts.newBook}</button>
    <button class="plain soft" @click=${openImport}>${icon('drafts')} ${texts.import}</button></div>
  ${accountsWith(CONTACTS).filter(({id}) => id !== account() && accountOf(id).books.length).map(({id, name}) => html`<div class="shared"><bdi class="contact-owner cut soft small">${name}</bdi>${accountView(id)}</div>`)}`;

/** A key may come before the highlighted contact has loaded. */
async function onHighlighted(/** @type {(card: import('./card.js').Card) => void} */ run) {
  if (page.open?.card.id !== place().card) {
    await loadCard().catch(showError);
  }
  if (page.open?.card.id === place().card && mayWrite(page.open.card)) {
    run(page.open.card);
  }
}

const deleteMeant = () => (page.selected.size ? deleteCards([...page.selected]) : onHighlighted(({id}) => deleteCards([id])));

function showKeys() {
  const keys = [['j ↓', t('next')], ['k ↑', t('previous')], ['/', texts.search], ['c', texts.newContact], ['e', texts.edit], ['x', texts.select], ['Ctrl+A', t('selectAll')], ['#', t('delete')], ['Esc', t('back')]];
  begin({title: t('help'), button: t('close'), isNews: true, run: async () => {},
    body: () => html`<div class="help"><dl>${keys.map(([key, text]) => html`<dt><kbd>${key}</kbd></dt><dd>${text}</dd>`)}</dl></div>`});
}

/** @type {Record<string, (() => unknown) | undefined>} */
const KEYS = {
  j: () => step(1),
  k: () => step(-1),
  c: () => openEditor(),
  e: () => onHighlighted(openEditor),
  x: () => place().card && toggle(place().card),
  '#': deleteMeant,
  Delete: deleteMeant,
  '/': () => find('.contacts .search input')?.focus(),
  '?': showKeys,
  Escape: () => (page.selected.size ? update({selected: new Set()}) : go(linkTo())),
};

/** In the open contact, these scroll and select text. @type {typeof KEYS} */
const LIST_KEYS = {ArrowDown: KEYS.j, ArrowUp: KEYS.k, Home: () => step(-Infinity), End: () => step(Infinity), 'Ctrl+a': () => selectRows()};

export function pressed(/** @type {KeyboardEvent} */ event) {
  const key = (event.ctrlKey || event.metaKey ? 'Ctrl+' : '') + event.key;
  const run = KEYS[key] ?? (document.activeElement?.closest('.contact') ? undefined : LIST_KEYS[key]);
  if (run && !event.altKey) {
    event.preventDefault();
    run();
  }
}
