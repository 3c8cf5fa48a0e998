// Restores deleted mail, contacts and events. Listing them is audited, so it happens only on request.
import {html, live} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {linesView, scrollingView, showReport} from './account-report.js';
import {ask, part} from './api.js';
import {beginCommand, word} from './command.js';
import {isInFolder, selections} from './deleted-selection.js';
import {enteredTime, localTime} from './format.js';
import {addressView} from './layout.js';
import {withTypedConfirmation} from './lifecycle.js';
import {withQuery} from './paging.js';
import {dataTable} from './table.js';
import {t} from './texts/account-page.js';
import {t as common} from './texts/common.js';

/** @typedef {import('./command.js').Command} Command */

/** @returns {Command} */
export const findDeletedMail = (/** @type {string} */ address) => ({
  title: t('restoreMail'),
  button: t('restoreMail'),
  confirm: common('search'),
  text: t('restoreMailText'),
  fields: [
    {name: 'type', label: t('deletedType'), options: [['mail', t('deletedTypeMail')], ['contacts', t('deletedTypeContacts')], ['calendars', t('deletedTypeCalendars')]]},
    {name: 'folder', label: t('folder'), isOptional: true},
    {name: 'since', label: t('deletedSince'), type: 'datetime-local', isOptional: true},
  ],
  run: async ({type, folder, since}) => {
    const query = {type, folderName: folder.trim(), since: enteredTime(since)};
    const {items, next} = await ask(withQuery(`GET /v1/accounts/${part(address)}/deleted`, {type, 'folder-name': query.folderName, since: query.since}));
    if (!items.length && !next) {
      throw new Error(t('nothingDeleted'));
    }
    beginCommand(restoreMail(address, query, items, Boolean(next)));
  },
});

/** @returns {Command} */
function restoreMail(/** @type {string} */ address, /** @type {Record<string, string>} */ {type, folderName, since}, /** @type {Api.DeletedItem[]} */ items, /** @type {boolean} */ hasMore) {
  /** @type {Set<Api.DeletedItem>} */
  const ticked = new Set();
  const checkbox = (/** @type {Api.DeletedItem} */ item) => {
    const isImplied = isInFolder(item, [...ticked]);
    const toggle = () => {
      if (!ticked.delete(item)) {
        ticked.add(item);
      }
      change();
    };
    return html`<input type="checkbox" aria-label=${item.subject || item.folder} .checked=${live(isImplied || ticked.has(item))} ?disabled=${isImplied} @change=${toggle}>`;
  };
  const table = () => dataTable('deleted', [
    {label: t('restore'), kind: 'select', cell: checkbox},
    {label: t('subject'), cell: ({id, subject}) => (id ? subject : html`<b>${t('wholeFolder')}</b>`)},
    {label: t('sender'), cell: ({from}) => addressView(from)},
    {label: t('folder'), cell: (item) => item.folder},
    {label: t('deleted'), kind: 'nowrap', cell: ({deletedAt}) => localTime(deletedAt)},
  ], items);
  return {
    title: t('restoreMail'),
    button: t('restore'),
    text: `${t('chooseDeleted')} ${hasMore ? t('moreDeleted') : ''}`,
    fields: state.caller.operator ? [{name: 'ignoreQuota', label: t('ignoreQuota'), type: 'checkbox'}] : [],
    body: () => html`<div class="account-report">${scrollingView(t('deleted'), table())}</div>`,
    run: async ({ignoreQuota}) => {
      const terms = {type, folderName: folderName || null, since: since || null, ignoreQuota: Boolean(ignoreQuota)};
      return describe(type, await restoreAll(address, selections([...ticked]).map((selection) => ({...terms, ...selection}))));
    },
  };
}

async function restoreAll(/** @type {string} */ address, /** @type {Partial<Api.UndeleteBody>[]} */ requests) {
  /** @type {Api.UndeleteResponse[]} */
  const responses = [];
  for (const body of requests) {
    do {
      responses.push(await ask(`POST /v1/accounts/${part(address)}/undelete`, {...body, after: responses.at(-1)?.next}));
    } while (responses.at(-1)?.next);
  }
  return responses;
}

/** What is missing is said in a dialog, since a notice soon disappears. */
function describe(/** @type {string} */ type, /** @type {Api.UndeleteResponse[]} */ responses) {
  const sum = (/** @type {'messages' | 'overQuota'} */ field) => responses.reduce((total, each) => total + each[field], 0);
  const names = (/** @type {'folders' | 'foldersOverLimit'} */ field) => [...new Set(responses.flatMap((each) => each[field]))];
  const [restored, overQuota, folders, overLimit] = [sum('messages'), sum('overQuota'), names('folders'), names('foldersOverLimit')];
  const messages = restored || !folders.length ? t(type === 'mail' ? 'restoredMessages' : 'restoredItems', restored) : '';
  if (!folders.length && !overQuota && !overLimit.length) {
    return messages;
  }
  return showReport(t('restoreMail'), () => html`
    <p>${messages} ${folders.length ? t('restoredFolders', folders.length) : ''}</p>
    ${folders.length ? [scrollingView(t('folder'), linesView(folders)), html`<p class="unknown">${t('shareAgain')}</p>`] : ''}
    <p class="wrong">${overQuota ? t('overQuota', overQuota) : ''} ${overLimit.length ? t('foldersOverLimit', overLimit.length) : ''}</p>`);
}

export const purgeDeleted = (/** @type {string} */ address) => withTypedConfirmation(address, {
  title: t('purge'),
  button: t('purge'),
  text: t('purgeText'),
  isForOperators: true,
  line: () => `staffetta account purge ${word(address)}`,
  run: async () => {
    for (let hasMore = true; hasMore; ) {
      ({hasMore} = await ask(`POST /v1/accounts/${part(address)}/purge`));
    }
  },
});
