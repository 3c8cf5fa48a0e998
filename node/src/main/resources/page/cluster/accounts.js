// The table of accounts: of one domain, or unsorted of all that the caller administers.
import {html} from '../parts/html.js';
import {icon} from '../parts/icons.js';
import {notify} from '../parts/notice.js';
import {state} from '../parts/state.js';
import {bulkCommands} from './account-bulk.js';
import {importAccounts} from './account-import.js';
import {accountPageView, loadAccountPage} from './account-page.js';
import {LINK_OR_PASSWORD_FIELDS, createLink, explainRefusal, showLink} from './account-password.js';
import {notifyFailure, saveCsv, showReport} from './account-report.js';
import {restoreButton} from './account-restore.js';
import {allMatchingAddresses, loadMatches, matchesPagerView, scopeFiltersTo, statusFilterView} from './account-search.js';
import {clearSelection, selectBox, selectOnly, selectedAccounts} from './account-selection.js';
import {dayOrNever, domainOf, marksView, personView, storageView} from './account-views.js';
import {ask, askPage, part} from './api.js';
import {commandButton, selected, shownDomain, word} from './command.js';
import {inDomain} from './input.js';
import {addressView, addressesView, cardView, href, pageHead, pill} from './layout.js';
import {pageData} from './page-data.js';
import {filter, filterView, list, loadList, pagerView, withQuery} from './paging.js';
import {dataTable} from './table.js';
import {t} from './texts/accounts.js';
import {t as common} from './texts/common.js';
import {t as offboarding} from './texts/offboarding.js';

/** @typedef {import('./command.js').Command} Command */

const EXPORT_TIMEOUT_MILLIS = 600_000;

const isAccountPage = () => selected().includes('@');

export function loadAccounts() {
  if (isAccountPage()) {
    return loadAccountPage(selected());
  }
  const domain = shownDomain();
  scopeFiltersTo(domain);
  return Promise.all([
    domain ? loadMatches(domain) : loadList('accounts', withQuery('GET /v1/account-summaries', {prefix: filter('accounts')})),
    loadList('forwards', withQuery('GET /v1/forwards', {domain})),
  ]);
}

/** @returns {Command} */
export const addAccount = (/** @type {string} */ domain) => ({
  title: t('addAccount'),
  button: t('addAccount'),
  fields: [
    {name: 'name', label: t('fullName'), isOptional: true},
    {name: 'address', label: common('address'), hint: domain ? t('addressHint', `@${domain}`) : 'alice@example.com'},
    ...LINK_OR_PASSWORD_FIELDS,
  ],
  line: ({name, address, method}) => `staffetta account add ${word(address ? inDomain(address, domain) : 'ADDRESS')}${name ? ` --name ${word(name)}` : ''}${method === 'link' ? ' --invite' : ''}`,
  run: async ({name, method, password, address: typed}) => {
    const address = inDomain(typed, domain);
    await ask(`PUT /v1/accounts/${part(address)}?refuse-common-passwords=true`, method === 'link' ? {name, invite: true} : {name, password}).catch(explainRefusal);
    if (method === 'link') {
      await createLink(address).then((link) => showLink(address, link), (failure) => showReport(t('added', address), () => t('noLink', failure.message)));
    }
    return t('added', address);
  },
});

function exportCsv(/** @type {string} */ domain) {
  notify(t('preparing'));
  askPage(withQuery('GET /v1/account-summaries.csv', {domain}), EXPORT_TIMEOUT_MILLIS).then(({body}) => saveCsv('accounts.csv', body), notifyFailure);
}

/** @returns {import('./table.js').Column<Api.AccountSummary>[]} */
function columns(/** @type {string} */ domain, /** @type {Api.AccountSummary[]} */ rows) {
  const sortable = (/** @type {string} */ key) => (domain ? key : undefined);
  /** @type {(import('./table.js').Column<Api.AccountSummary> | false)[]} */
  const all = [
    !state.caller.readOnly && {
      label: t('select'),
      kind: 'select',
      heading: selectBox(rows.map(({address}) => address), t('selectPage')),
      cell: ({address}) => selectBox([address], t('selectOne', address)),
    },
    {label: common('name'), key: sortable('name'), cell: (account) => html`<a class="person" dir=${document.dir} href=${href('accounts', account.address)}>${personView(account)}</a>`},
    !domain && {label: common('domain'), cell: ({address}) => html`<a href=${href('domains', domainOf(address), 'accounts')}>${domainOf(address)}</a>`},
    {label: t('storage'), key: sortable('usage'), kind: 'numeric', cell: storageView},
    {label: t('lastLogin'), key: sortable('last-login'), kind: 'nowrap', cell: ({lastLogin}) => dayOrNever(lastLogin)},
    {label: common('status'), cell: (account) => marksView(account, pageData().suspension?.suspended)},
  ];
  return all.filter((column) => column !== false);
}

function bulkView(/** @type {string} */ domain, /** @type {Api.AccountSummary[]} */ rows) {
  const addresses = [...selectedAccounts()];
  const total = pageData().matches?.total ?? 0;
  const differsFromMatches = total !== addresses.length || rows.some(({address}) => !selectedAccounts().has(address));
  const {hash} = location;
  const selectAll = () => allMatchingAddresses(domain).then((all) => hash === location.hash && selectOnly(all), notifyFailure);
  return addresses.length ? html`<section class="card line bulk" aria-label=${common('actions')}>
    <button class="plain only-icon" title=${t('clearSelection')} aria-label=${t('clearSelection')} @click=${clearSelection}>${icon('close')}</button>
    <span class="grow line"><b>${t('selected', addresses.length)}</b>
      ${total && differsFromMatches ? html`<button class="link" @click=${selectAll}>${t('selectAll', total)}</button>` : ''}</span>
    ${bulkCommands(addresses).map((command) => commandButton(command))}</section>` : '';
}

const forwardsView = () => (list('forwards').items?.length ? cardView({title: t('forwards')}, dataTable('forwards', [
  {label: common('account'), cell: ({address}) => html`<a href=${href('accounts', address, 'mail')}>${addressView(address)}</a>`},
  {label: t('forwardsTo'), cell: ({targets, inactive}) => html`${addressesView(targets)} ${inactive ? pill(offboarding('inactive'), 'warn') : ''}`},
], list('forwards').items ?? []), pagerView('forwards', '')) : '');

export function accountsView() {
  if (isAccountPage()) {
    return accountPageView(selected());
  }
  const domain = shownDomain();
  const rows = (domain ? pageData().matches?.accounts : list('accounts').items) ?? [];
  return html`
    ${pageHead(common('accounts'), restoreButton(domain), html`<button @click=${() => exportCsv(domain)}>${t('exportCsv')}</button>`,
      commandButton(importAccounts), commandButton(addAccount(domain), 'first'))}
    <div class="line account-tools ${state.isSearching ? 'searching' : ''}">${filterView('accounts', t(domain ? 'search' : 'searchPrefix'), true)}${domain ? statusFilterView() : ''}</div>
    ${domain ? '' : html`<p class="soft small">${t('openDomain')}</p>`}
    ${dataTable('accounts', columns(domain, rows), rows)}
    ${bulkView(domain, rows)}
    ${domain ? matchesPagerView() : pagerView('accounts', t('noMatches'))}
    ${forwardsView()}`;
}
