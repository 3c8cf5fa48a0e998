import {begin} from '../parts/dialog.js';
import {html, nothing} from '../parts/html.js';
import {icon, mark} from '../parts/icons.js';
import {change, state} from '../parts/state.js';
import {moveTo, rowsOf} from './actions.js';
import {write} from './draft.js';
import {SIEVE, capability, set, userName} from './jmap.js';
import {ROLES, folderOf, loadFolders, nameOf, pathOf, wholeName} from './mailboxes.js';
import {folderLink, go, here, settingsLink} from './place.js';
import {selectedRows} from './selection.js';
import {t} from './texts.js';

/** @typedef {import('./mailboxes.js').Mailbox} Mailbox */

/**
 * The field that chooses a parent folder.
 * @param {string | null} value
 * @param {Mailbox=} moved cannot become a child of itself or of its subfolders
 * @returns {import('../parts/dialog.js').Field}
 */
function parentField(value, moved) {
  const parents = state.folders.filter((/** @type {Mailbox} */ each) => !moved || !`${wholeName(each)}/`.startsWith(`${wholeName(moved)}/`));
  return {name: 'parent', label: t('parentFolder'), value: value ?? '', options: [['', t('topLevel')], ...parents.map((/** @type {Mailbox} */ each) => [each.id, pathOf(each)])]};
}

/** Asks for the name and parent of a new folder, and opens it. */
export const add = (/** @type {string | null} */ parentId) => begin({
  title: t('newFolder'),
  button: t('make'),
  fields: [{name: 'name', label: t('name')}, parentField(parentId)],
  run: async ({name, parent}) => {
    const [{created}] = await set('Mailbox', {create: {new: {name: name.trim(), parentId: parent || null}}});
    await loadFolders();
    go(folderLink(created.new.id));
  },
});

/** Renames or moves a folder that the user created. */
export const rename = (/** @type {Mailbox} */ folder) => begin({
  title: t('rename'),
  button: t('rename'),
  fields: [{name: 'name', label: t('name'), value: folder.name}, parentField(folder.parentId, folder)],
  run: async ({name, parent}) => {
    const changes = {name: name.trim(), parentId: parent || null};
    const [before, after] = [wholeName(folder), wholeName({...folder, ...changes})];
    await set('Mailbox', {update: {[folder.id]: changes}});
    if (capability(SIEVE)) {
      await (await import('./rules/cards.js')).followFolder(before, after);
    }
  },
});

export const remove = (/** @type {Mailbox} */ folder) => begin({
  title: t('removeFolder', nameOf(folder)),
  text: t('removeFolderText', folder.totalEmails),
  button: t('delete'),
  isDanger: true,
  run: async () => {
    await set('Mailbox', {destroy: [folder.id], onDestroyRemoveEmails: true});
    go(folderLink(folderOf('inbox').id));
  },
});

/** Dragging a selected row moves the whole selection. */
async function dropped(/** @type {DragEvent} */ event, /** @type {string} */ folder) {
  event.preventDefault();
  const thread = event.dataTransfer?.getData('text/x-thread');
  if (thread) {
    moveTo(state.chosen.has(thread) ? await selectedRows() : rowsOf([thread]), folder);
  }
}

const count = (/** @type {Mailbox} */ {role, totalThreads, unreadThreads}) => (role === 'drafts' ? totalThreads : role === 'trash' || role === 'sent' ? 0 : unreadThreads);

/** Folders, and the way to all that is no list of mail. */
export function foldersView(/** @type {any} */ {folders, isMenuOpen}) {
  const {folder, isSettings} = here();
  const close = () => change({isMenuOpen: false});
  return html`
    <div class="veil" ?hidden=${!isMenuOpen} @click=${close}></div>
    <nav class="folders ${isMenuOpen ? 'open' : ''}" aria-label=${t('folders')} @click=${close}>
      <a class="mark" href=${folderLink(folders[0]?.id ?? '')}>${mark} Staffetta</a>
      <button class="first write" title="${t('write')} (c)" @click=${() => write()}>${icon('write')} ${t('write')}</button>
      <ul>${folders.map((/** @type {any} */ each) => {
        const number = count(each);
        return html`<li><a href=${folderLink(each.id)} aria-current=${each.id === folder ? 'page' : nothing} .style=${`--depth: ${each.depth}`}
            @dragover=${(/** @type {Event} */ event) => event.preventDefault()} @drop=${(/** @type {DragEvent} */ event) => dropped(event, each.id)}>
          ${icon(ROLES.includes(each.role) ? each.role : 'folder')}<bdi class="grow cut">${nameOf(each)}</bdi>
          ${number ? html`<span class="number">${number.toLocaleString(t.locale)}</span>` : ''}</a></li>`;
      })}</ul>
      <button class="plain soft" @click=${() => add(null)}>${icon('add')} ${t('newFolder')}</button>
      <a class="user" href=${settingsLink} aria-current=${isSettings ? 'page' : nothing}>${icon('settings')}<span class="grow cut">${userName()}</span></a>
    </nav>`;
}
