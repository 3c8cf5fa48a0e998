// Restores a removed account.
import {bytes} from '../parts/amounts.js';
import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {linesView, notifyFailure, scrollingView, showReport} from './account-report.js';
import {purgeDeleted} from './account-undelete.js';
import {domainOf} from './account-views.js';
import {NotFound, ask, part} from './api.js';
import {beginCommand} from './command.js';
import {localTime} from './format.js';
import {inDomain, isSameAddress} from './input.js';
import {addressView} from './layout.js';
import {t} from './texts/account-page.js';
import {t as common} from './texts/common.js';

/** @typedef {import('./command.js').Command} Command */

/** The dialog opens once the domain's removed accounts are known. */
export function restoreButton(/** @type {string} */ domain) {
  const open = async () => beginCommand(chooseAccount(domain, domain ? await ask(`GET /v1/domains/${part(domain)}/removed-accounts`) : {accounts: [], hasMore: false}));
  return state.caller.readOnly ? '' : html`<button @click=${() => open().catch(notifyFailure)}>${t('restoreAccount')}</button>`;
}

/** @returns {Command} */
const chooseAccount = (/** @type {string} */ domain, /** @type {Api.RemovedAccountsListing} */ {accounts, hasMore}) => ({
  title: t('restoreAccount'),
  button: t('restoreAccount'),
  confirm: common('search'),
  text: t('restoreAccountText'),
  fields: [{name: 'address', label: common('address')}],
  body: () => (accounts.length ? html`<div class="account-report"><b>${t('removedAccounts')}</b>
    ${scrollingView(t('removedAccounts'), accounts.map(({address, removedAt}) => html`<p class="line">
      <button type="button" class="link" @click=${() => openAccount(address).catch(notifyFailure)}>${addressView(address)}</button>
      <span class="soft small">${localTime(removedAt)}</span></p>`))}
    ${hasMore ? html`<p class="soft">${t('moreDeleted')}</p>` : ''}</div>` : ''),
  run: ({address}) => openAccount(inDomain(address, domain)),
});

async function openAccount(/** @type {string} */ address) {
  const {removedAccounts} = await ask(`GET /v1/accounts/${part(address)}/deleted?limit=1`);
  if (!removedAccounts.length) {
    throw new Error(t('nothingDeleted'));
  }
  const alias = await ask(`GET /v1/aliases/${part(address)}`).catch((failure) => (failure instanceof NotFound ? null : Promise.reject(failure)));
  beginCommand(restoreAccount(address, removedAccounts, alias));
}

/**
 * @param {string} address
 * @param {Api.RemovedAccountsRemoval[]} removals
 * @param {Api.AliasBody | null} alias that has the address now, as it does after a leaver's removal
 * @returns {Command}
 */
function restoreAccount(address, removals, alias) {
  const targetOf = (/** @type {Record<string, string>} */ {as}) => inDomain(as, domainOf(address));
  const mayReplace = (/** @type {Record<string, string>} */ values) => Boolean(alias && !alias.list) && isSameAddress(targetOf(values), address);
  return {
    title: t('restoreAccount'),
    button: t('restore'),
    fields: [
      {name: 'removal', label: t('deleted'), options: removals.map(({id, removedAt, size}) => [id, `${localTime(removedAt)} (${bytes(size)})`])},
      {name: 'as', label: t('restoreAs'), value: address},
      {name: 'replace', label: t('replaceAlias', alias?.targets.join(', ') ?? ''), type: 'checkbox', isShown: mayReplace},
    ],
    body: () => (state.caller.operator ? html`<p><button type="button" class="link" @click=${() => beginCommand(purgeDeleted(address))}>${t('purge')}</button></p>` : ''),
    run: async (values) => {
      const restore = () => ask(`POST /v1/accounts/${part(address)}/undelete`, {removal: values.removal, as: targetOf(values)});
      const {account, notRestored} = await (alias && values.replace && mayReplace(values) ? withoutAlias(alias, restore) : restore());
      showReport(t('restored', account ?? address), () => (notRestored.length ? [t('notRestored'), linesView(notRestored)] : ''));
    },
  };
}

/** Puts the alias back if the restore is refused, since its mail would bounce from then on. */
async function withoutAlias(/** @type {Api.AliasBody} */ {address, targets}, /** @type {() => Promise<Api.UndeleteResponse>} */ restore) {
  await ask(`DELETE /v1/aliases/${part(address)}`);
  return restore().catch(async (failure) => {
    await ask(`PUT /v1/aliases/${part(address)}`, {targets});
    throw failure;
  });
}
