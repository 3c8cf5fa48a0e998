// The list of contacts, with its search and selection.
import {html, live, nothing, repeat} from '../../parts/html.js';
import {icon, iconButton} from '../../parts/icons.js';
import {change} from '../../parts/state.js';
import {go} from '../place.js';
import {t} from '../texts.js';
import * as actions from './actions.js';
import {avatarView} from './avatar.js';
import {displayName, emailOf, entriesOf} from './card.js';
import {exportView} from './detail.js';
import {openEditor} from './editor.js';
import {openImport} from './import.js';
import {ROW_HEIGHT, accountOf, bookName, filePath, linkTo, listedIds, loadRows, mayWrite, openBook, openGroup, page, place, showError, update, visibleRows} from './model.js';
import {formatCount, texts} from './texts.js';

const SEARCH_DELAY_MS = 150;

let searchTimer = 0;
let lastToggled = 0;

export const scroller = () => /** @type {HTMLElement | null} */ (document.querySelector('.contacts .contact-rows'));

export function resetList(search = '') {
  scroller()?.scrollTo(0, 0);
  lastToggled = 0;
  update({search, firstRow: 0, selected: new Set()});
}

export function followScroll() {
  update({firstRow: Math.max(0, Math.floor((scroller()?.scrollTop ?? 0) / ROW_HEIGHT) - 1)});
  return loadRows();
}

/** Opens the contact so many rows from the open one. */
export async function step(/** @type {number} */ rows) {
  const current = [...page.list?.rows ?? []].find(([, card]) => card.id === place().card)?.[0];
  const index = Math.max(0, Math.min((page.list?.total ?? 0) - 1, (current ?? page.firstRow - 1) + rows));
  const box = scroller();
  box?.scrollTo(0, Math.min(index * ROW_HEIGHT, Math.max(box.scrollTop, (index + 1) * ROW_HEIGHT - box.clientHeight)));
  box?.focus();
  await followScroll();
  go(linkTo(page.list?.rows.get(index)?.id), false);
}

export function toggle(/** @type {string} */ id) {
  page.selected.delete(id) || page.selected.add(id);
  change();
}

/** Selects all rows, or a range; they need not be loaded. The ids are dropped if another list is open by then. */
export function selectRows(window = {}) {
  const {selected} = page;
  return listedIds(window).then((ids) => ids.forEach((id) => selected.add(id))).then(() => change(), showError);
}

function onSearch(/** @type {Event} */ event) {
  resetList(/** @type {HTMLInputElement} */ (event.target).value);
  clearTimeout(searchTimer);
  searchTimer = setTimeout(loadRows, SEARCH_DELAY_MS);
}

function onSearchKey(/** @type {KeyboardEvent} */ event) {
  if (['Enter', 'ArrowDown'].includes(event.key) && !event.isComposing) {
    event.preventDefault();
    loadRows().then(() => step(-Infinity));
  }
}

function rowView(/** @type {number} */ index) {
  const card = page.list?.rows.get(index);
  const top = `top: ${index * ROW_HEIGHT}px; height: ${ROW_HEIGHT}px`;
  if (!card) {
    return html`<li class="ghost" .style=${top}></li>`;
  }
  const [name, isSelected] = [displayName(card) || texts.unnamed, page.selected.has(card.id)];
  const select = (/** @type {MouseEvent} */ event) => {
    event.shiftKey ? selectRows({position: Math.min(index, lastToggled), limit: Math.abs(index - lastToggled) + 1}) : toggle(card.id);
    lastToggled = index;
  };
  const second = [emailOf(card), entriesOf(card.phones)[0]?.number, entriesOf(card.organizations)[0]?.name].find((each) => each && each !== name);
  return html`<li .style=${top} aria-posinset=${index + 1} aria-setsize=${page.list?.total}>
    <button class="plain" role="checkbox" tabindex="-1" aria-checked=${isSelected} aria-label=${name} title=${texts.select} @click=${select}>
      ${isSelected ? html`<span class="avatar">${icon('check')}</span>` : avatarView(card, place().accountId)}</button>
    <a href=${linkTo(card.id)} tabindex="-1" aria-current=${card.id === place().card ? 'true' : nothing}><bdi class="cut">${name}</bdi><bdi class="cut soft small">${second}</bdi></a></li>`;
}

function selectionView() {
  const [ids, group] = [() => [...page.selected], openGroup()];
  const isWritable = (openBook() ? [openBook()] : accountOf().books).some((book) => book?.myRights.mayWrite);
  return html`${iconButton('close', t('chooseNone'), () => update({selected: new Set()}))}
    <h1 class="grow"><span class="unseen">${texts.selectedContacts}</span> ${formatCount(page.selected.size)}</h1>
    ${iconButton('check', t('selectAll'), () => selectRows())}
    ${iconButton('sent', t('write'), () => actions.attempt(actions.writeTo(ids())))}
    ${iconButton('people', texts.addToGroup, () => actions.addToGroup(ids()), !isWritable)}
    ${group && mayWrite(group) ? iconButton('out', texts.removeFromGroup, () => actions.attempt(actions.setMembership(group.id, ids(), false))) : ''}
    ${iconButton('move', texts.transfer, () => actions.transfer(ids()))}
    ${iconButton('trash', t('delete'), () => actions.deleteCards(ids()), !isWritable)}`;
}

function titleView() {
  const [book, group, {accountId, kind, id}] = [openBook(), openGroup(), place()];
  const file = book ? filePath(accountId, book.id) : filePath(accountId, 'all') + (kind === 'all' ? '' : `?${new URLSearchParams({[kind]: id})}`);
  return html`<h1 class="cut"><bdi>${book ? bookName(book) : group ? displayName(group) : kind === 'label' ? id : texts.all}</bdi></h1>
    <span class="number grow" role="status">${page.list ? formatCount(page.list.total) : ''}</span>
    ${group || kind === 'label' ? iconButton('sent', t('write'), () => actions.attempt(listedIds().then(actions.writeTo))) : ''}
    ${group ? iconButton('move', texts.transfer, () => actions.attempt(actions.transferGroup(group))) : ''}
    ${group && mayWrite(group) ? [iconButton('write', t('rename'), () => actions.renameGroup(group)), iconButton('trash', t('delete'), () => actions.deleteGroup(group))] : ''}
    ${book && !book.myRights.mayWrite ? html`<span class="pill">${t('readOnly')}</span>` : ''}
    ${book?.myRights.mayShare ? [iconButton('people', t('share'), () => actions.shareBook(book)), iconButton('write', t('rename'), () => actions.renameBook(book))] : ''}
    ${book || kind !== 'book' ? exportView(file) : ''}
    ${book?.myRights.mayDelete ? iconButton('trash', t('delete'), () => actions.deleteBook(book)) : ''}`;
}

const emptyView = () => html`<div class="empty">${icon(page.search ? 'search' : 'people')}
  ${page.search ? texts.noMatch : openGroup() ? texts.emptyGroup : html`${texts.empty}<button @click=${openImport}>${texts.import}</button>`}</div>`;

export const listView = () => html`<div class="list"><header>
    <div class="search" role="search">
      <button class="plain only-icon menu" aria-label=${texts.books} @click=${() => change({isMenuOpen: true})}>${icon('menu')}</button>
      <label class="field grow">${icon('search')}<input type="search" dir="auto" maxlength="200" aria-label=${texts.search} placeholder=${texts.search} spellcheck="false"
        .value=${live(page.search)} @input=${onSearch} @keydown=${onSearchKey}></label>
      <button class="plain only-icon menu" aria-label=${texts.newContact} @click=${() => openEditor()}>${icon('add')}</button></div>
    <div class="title">${page.selected.size ? selectionView() : titleView()}</div></header>
  ${page.error ? html`<p class="wrong pad" role="alert">${page.error} <button class="link" @click=${() => dispatchEvent(new Event('changed'))}>${t('retry')}</button></p>` : ''}
  ${page.unsharedMembers ? html`<p class="soft small pad unshared">${texts.unsharedMembers}: ${formatCount(page.unsharedMembers)}</p>` : ''}
  ${page.list?.total === 0 ? emptyView() : html`<div class="contact-rows" tabindex="0" role="group" aria-label=${t('contacts')} aria-busy=${!page.list} @scroll=${followScroll}>
    <ul .style=${`height: ${(page.list?.total ?? 0) * ROW_HEIGHT}px`}>${repeat(page.list ? visibleRows() : [0, 1, 2], (/** @type {number} */ index) => page.list?.rows.get(index)?.id ?? index, rowView)}</ul></div>`}</div>`;
