// Restores deleted mail and removed accounts. Listing them is audited, so it happens only on request.
import {bytes} from '../parts/amounts.js';
import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {linesView, scrollingView, showReport} from './account-report.js';
import {domainOf, inDomain} from './account-views.js';
import {ask, part} from './api.js';
import {beginCommand, word} from './command.js';
import {localTime} from './format.js';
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
    const query = {type, folder, since: since && new Date(since).toISOString()};
    const {items, next} = await ask(withQuery(`GET /v1/accounts/${part(address)}/deleted`, query));
    if (!items.length && !next) {
      throw new Error(t('nothingDeleted'));
    }
    beginCommand(restoreMail(address, query, items, Boolean(next)));
  },
});

/** @returns {Command} */
function restoreMail(/** @type {string} */ address, /** @type {Record<string, string>} */ {type, folder, since}, /** @type {Api.DeletedItem[]} */ items, /** @type {boolean} */ hasMore) {
  const ids = new Set();
  const table = () => dataTable('deleted', [
    {label: t('restore'), kind: 'select', cell: ({id, subject}) => id && html`<input type="checkbox" aria-label=${subject || t('restore')} @change=${() => ids.delete(id) || ids.add(id)}>`},
    {label: t('subject'), cell: ({subject}) => subject},
    {label: t('sender'), cell: ({from}) => from},
    {label: t('folder'), cell: (item) => item.folder},
    {label: t('deleted'), kind: 'nowrap', cell: ({deletedAt}) => localTime(deletedAt)},
  ], items);
  return {
    title: t('restoreMail'),
    button: t('restore'),
    text: `${t('chooseDeleted')} ${hasMore ? t('moreDeleted') : ''}`,
    fields: state.caller.operator ? [{name: 'ignoreQuota', label: t('ignoreQuota'), type: 'checkbox'}] : [],
    body: () => html`<div class="account-report">${scrollingView(t('deleted'), table())}</div>`,
    run: ({ignoreQuota}) => restoreAll(address, {type, folder: folder || null, since: since || null, ids: [...ids], ignoreQuota: Boolean(ignoreQuota)}),
  };
}

async function restoreAll(/** @type {string} */ address, /** @type {Partial<Api.UndeleteBody>} */ body) {
  let [restored, overQuota] = [0, 0];
  const overLimit = new Set();
  let after = null;
  do {
    /** @type {Api.UndeleteResponse} */
    const some = await ask(`POST /v1/accounts/${part(address)}/undelete`, {...body, after});
    restored += some.messages;
    overQuota += some.overQuota;
    for (const name of some.foldersOverLimit ?? []) overLimit.add(name);
    after = some.next;
  } while (after);
  const folders = overLimit.size ? ` ${t('foldersOverLimit', overLimit.size)}` : '';
  return `${t(body.type === 'mail' ? 'restoredMessages' : 'restoredItems', restored)} ${overQuota ? t('overQuota', overQuota) : ''}${folders}`;
}

/** @returns {Command} */
export const findRemovedAccount = (/** @type {string} */ domain) => ({
  title: t('restoreAccount'),
  button: t('restoreAccount'),
  confirm: common('search'),
  text: t('restoreAccountText'),
  fields: [{name: 'address', label: common('address')}],
  run: async (values) => {
    const address = inDomain(values.address, domain);
    const {removedAccounts} = await ask(`GET /v1/accounts/${part(address)}/deleted?limit=1`);
    if (!removedAccounts.length) {
      throw new Error(t('nothingDeleted'));
    }
    beginCommand(restoreAccount(address, removedAccounts));
  },
});

/** @returns {Command} */
const restoreAccount = (/** @type {string} */ address, /** @type {Api.RemovedAccountsRemoval[]} */ removals) => ({
  title: t('restoreAccount'),
  button: t('restore'),
  fields: [
    {name: 'removal', label: t('deleted'), options: removals.map(({id, removedAt, size}) => [id, `${localTime(removedAt)} (${bytes(size)})`])},
    {name: 'as', label: t('restoreAs'), value: address},
  ],
  body: () => (state.caller.operator ? html`<p><button type="button" class="link" @click=${() => beginCommand(purgeDeleted(address))}>${t('purge')}</button></p>` : ''),
  run: async ({removal, as}) => {
    const {account, notRestored} = await ask(`POST /v1/accounts/${part(address)}/undelete`, {removal, as: inDomain(as, domainOf(address))});
    showReport(t('restored', account ?? address), () => (notRestored.length ? [t('notRestored'), linesView(notRestored)] : ''));
  },
});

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
