import {brandView} from '../parts/brand.js';
import {begin} from '../parts/dialog.js';
import {html, nothing, repeat} from '../parts/html.js';
import {icon} from '../parts/icons.js';
import {notify} from '../parts/notice.js';
import {change, state} from '../parts/state.js';
import {storageView} from './account-status.js';
import {copyInto, moveInto, rowsOf} from './actions.js';
import {clean} from './addresses.js';
import {write} from './draft.js';
import {SIEVE, account, capability, isSupport, set, userName} from './jmap.js';
import {ROLES, foldersIn, loadFolders, nameOf, pathOf, wholeName} from './mailboxes.js';
import {STARRED, folderLink, go, here, settingsLink, starredLink} from './place.js';
import {isOffline} from './reach.js';
import {openSection, sectionLinks} from './sections.js';
import {selectedRows} from './selection.js';
import {mayCreateTopLevel, mayHere} from './sharing/rights.js';
import {askWhenToReturn} from './snooze.js';
import {t} from './texts.js';

/** @typedef {import('./mailboxes.js').Mailbox} Mailbox */

/**
 * The field that chooses a parent folder.
 * @param {string} accountId
 * @param {string | null} value
 * @param {Mailbox=} moved cannot become a child of itself or of its subfolders
 * @returns {import('../parts/dialog.js').Field}
 */
function parentField(accountId, value, moved) {
  const parents = foldersIn(accountId).filter((each) => (each.myRights.mayCreateChild || each.id === value) && (!moved || !`${wholeName(each)}/`.startsWith(`${wholeName(moved)}/`)));
  /** @type {[string, string][]} */
  const options = parents.map((each) => [each.id, pathOf(each)]);
  return {name: 'parent', label: t('parentFolder'), value: value ?? '', options: !value || mayCreateTopLevel(accountId) ? [['', t('topLevel')], ...options] : options};
}

/** Asks for the name and parent of a new folder, and opens it. */
export const add = (/** @type {string | null} */ parentId, accountId = account()) => begin({
  title: t('newFolder'),
  button: t('make'),
  fields: [{name: 'name', label: t('name')}, parentField(accountId, parentId)],
  run: async ({name, parent}) => {
    const [{created}] = await set('Mailbox', {accountId, create: {new: {name: name.trim(), parentId: parent || null}}});
    await loadFolders(accountId);
    go(folderLink(created.new.id, accountId));
  },
});

/** Renames or moves a folder that the user created. */
export const rename = (/** @type {Mailbox} */ folder) => begin({
  title: t('rename'),
  button: t('rename'),
  fields: [{name: 'name', label: t('name'), value: folder.name}, parentField(folder.accountId, folder.parentId, folder)],
  run: async ({name, parent}) => {
    const changes = {name: name.trim(), parentId: parent || null};
    const [before, after] = [wholeName(folder), wholeName({...folder, ...changes})];
    await set('Mailbox', {accountId: folder.accountId, update: {[folder.id]: changes}});
    if (capability(SIEVE, folder.accountId)) {
      await (await import('./rules/cards.js')).followFolder(before, after);
    }
  },
});

/** Deletes a folder, after saying what that takes along. */
export async function remove(/** @type {Mailbox} */ folder) {
  if (foldersIn(folder.accountId).some((each) => each.parentId === folder.id)) {
    notify(t('hasSubfolders'));
    return;
  }
  const isFiltered = capability(SIEVE, folder.accountId) && await (await import('./rules/cards.js')).filesInto(wholeName(folder));
  begin({
    title: t('removeFolder', nameOf(folder)),
    text: `${t('removeFolderText', folder.totalEmails)} ${isFiltered ? t('removeFolderFilters') : ''}`,
    button: t('delete'),
    isDanger: true,
    run: async () => {
      await set('Mailbox', {accountId: folder.accountId, destroy: [folder.id], onDestroyRemoveEmails: true});
      const next = foldersIn(folder.accountId).find((each) => each.id !== folder.id) ?? state.folders[0];
      go(folderLink(next.id, next.accountId));
    },
  });
}

/** Dragging a selected row moves the whole selection, or copies it if it may not be removed. */
async function dropped(/** @type {DragEvent} */ event, /** @type {Mailbox} */ folder) {
  event.preventDefault();
  const thread = event.dataTransfer?.getData('text/x-thread');
  if (thread && !(folder.id === here().folder && folder.accountId === here().accountId)) {
    const drop = mayHere('mayRemoveItems') ? moveInto : copyInto;
    (folder.role === 'snoozed' ? askWhenToReturn : drop)(state.chosen.has(thread) ? await selectedRows() : rowsOf([thread]), folder);
  }
}

const count = (/** @type {Mailbox} */ {role, totalThreads, unreadEmails}) => (role === 'drafts' || role === 'snoozed' ? totalThreads : role === 'trash' || role === 'sent' ? 0 : unreadEmails);

function folderView(/** @type {Mailbox & {depth?: number}} */ each) {
  const {accountId, folder} = here();
  const number = count(each);
  return html`<li><a href=${folderLink(each.id, each.accountId)} aria-current=${each.id === folder && each.accountId === accountId ? 'page' : nothing} .style=${`--depth: ${each.depth}`}
      @dragover=${(/** @type {Event} */ event) => each.myRights.mayAddItems && event.preventDefault()} @drop=${(/** @type {DragEvent} */ event) => dropped(event, each)}>
    ${icon(/** @type {any} */ (ROLES.includes(each.role ?? '') ? each.role : 'folder'))}<bdi class="grow cut">${nameOf(each)}</bdi>
    ${each.shareWith ? html`<span class="soft is-shared" role="img" title=${t('shared')} aria-label=${t('shared')}>${icon('people')}</span>` : ''}
    ${number ? html`<span class="number">${number.toLocaleString(t.locale)}</span>` : ''}</a></li>`;
}

const starredView = () => html`<li><a href=${starredLink} aria-current=${here().sought === STARRED ? 'page' : nothing}>${icon('star')}<span class="grow cut">${t('starred')}</span></a></li>`;

/** The folders of a shared account; collapsed, it shows the unread count of its first. */
const sharedView = (/** @type {import('./sharing/accounts.js').SharedFolders} */ {id, name, folders}) => html`<details class="shared" open>
  <summary title=${clean(name)} @click=${(/** @type {Event} */ event) => event.stopPropagation()}>${icon('down')}<bdi class="grow cut">${clean(name)}</bdi>
    <span class="number">${count(folders[0]) ? count(folders[0]).toLocaleString(t.locale) : ''}</span></summary>
  <ul aria-label=${clean(name)}>${folders.map(folderView)}</ul>
  ${mayCreateTopLevel(id) ? html`<button class="plain soft" @click=${() => add(null, id)}>${icon('add')} ${t('newFolder')}</button>` : ''}</details>`;

/** Folders, and the way to all that is no list of mail. */
export function foldersView(/** @type {any} */ {folders, shared, isMenuOpen}) {
  const {isSettings, section} = here();
  const belowInbox = folders.findLastIndex((/** @type {Mailbox} */ each) => wholeName(each).split('/')[0] === 'INBOX') + 1;
  const close = () => change({isMenuOpen: false});
  return html`
    <div class="veil" ?hidden=${!isMenuOpen} @click=${close}></div>
    <nav class="folders ${isMenuOpen ? 'open' : ''}" aria-label=${t(section || 'folders')} @click=${close}>
      <a class="mark" href=${folderLink(folders[0]?.id ?? '')}>${brandView()}</a>
      ${sectionLinks()}
      ${section ? openSection()?.sidebar() : html`
      <button class="first write" ?hidden=${isSupport()} title="${t('write')} (c)" @click=${() => write()}>${icon('write')} ${t('write')}</button>
      <ul>${folders.slice(0, belowInbox).map(folderView)}${starredView()}${folders.slice(belowInbox).map(folderView)}</ul>
      <button class="plain soft" ?hidden=${isSupport() || isOffline()} @click=${() => add(null)}>${icon('add')} ${t('newFolder')}</button>
      ${repeat(shared, (/** @type {any} */ each) => each.id, sharedView)}`}
      ${storageView()}
      ${state.hasConsole ? html`<a class="console" href="/admin" target="_blank">${icon('key')}<span class="grow cut">${t('adminConsole')}</span></a>` : ''}
      <a class="user" href=${settingsLink} aria-current=${isSettings ? 'page' : nothing}>${icon('settings')}<span class="grow cut">${userName()}</span></a>
    </nav>`;
}
