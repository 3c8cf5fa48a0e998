import {bytes} from '../parts/amounts.js';
import {html} from '../parts/html.js';
import {notify} from '../parts/notice.js';
import {askPage, part} from './api.js';
import {selected} from './command.js';
import {filter, filterView, list, loadList, pagerView, tableView, withQuery} from './paging.js';

const DOWNLOAD_TIMEOUT_MILLIS = 30 * 60_000;

/** A page sums the accounts of its domains, so it is refreshed less often than other lists. */
const MAX_AGE_MILLIS = 60_000;

let loaded = {page: '', at: 0};

/** The usage of the domains, or of the accounts of the domain that the URL names. */
export async function loadUsage() {
  const path = selected() ? withQuery('/v1/usage/accounts', {domain: selected()}) : withQuery('/v1/usage/domains', {prefix: filter('usage')});
  const page = () => `${list('usage').path} ${list('usage').cursors.at(-1)}`;
  if (path !== list('usage').path || !list('usage').items || page() !== loaded.page || Date.now() - loaded.at > MAX_AGE_MILLIS) {
    loaded = {page: '', at: 0};
    await loadList('usage', path);
    loaded = {page: page(), at: Date.now()};
  }
}

/** A link cannot carry the token or the console's header, so the file is fetched. */
async function download(/** @type {string} */ kind) {
  notify('Preparing the file…');
  try {
    const {body} = await askPage(`GET ${withQuery(`/v1/usage/${kind}.csv`, {domain: selected()})}`, DOWNLOAD_TIMEOUT_MILLIS);
    const link = Object.assign(document.createElement('a'), {href: URL.createObjectURL(new Blob([body], {type: 'text/csv'})), download: `usage-${kind}.csv`});
    link.click();
    URL.revokeObjectURL(link.href);
    notify(`Downloaded ${link.download}`);
  } catch (failure) {
    notify(/** @type {Error} */ (failure).message);
  }
}

/**
 * @param {number} used
 * @param {number | null} limit
 * @param {(amount: number) => string} format
 */
const amount = (used, limit, format = String) =>
  limit === null ? format(used) : html`<span class=${used >= limit ? 'wrong' : ''}>${format(used)} of ${format(limit)}</span>`;

const accountRow = (/** @type {any} */ each) => [each.address, amount(each.usedBytes, each.quotaBytes, bytes)];

const domainRow = (/** @type {any} */ each) => [
  html`<a href="#/usage/${part(each.domain)}">${each.domain}</a>`,
  amount(each.accounts, each.maxAccounts),
  amount(each.aliases, each.maxAliases),
  amount(each.usedBytes, each.maxStorageBytes, bytes),
];

export function usageView() {
  const {path, items} = list('usage');
  return html`
    <section class="head line"><h1 class="grow">Usage${selected() ? ` of ${selected()}` : ''}</h1>
      <button @click=${() => download('domains')}>Domains as CSV</button><button @click=${() => download('accounts')}>Accounts as CSV</button></section>
    ${selected() ? '' : html`<div class="line">${filterView('usage', 'Search by the start of the domain', true)}</div>`}
    ${path.startsWith('/v1/usage/accounts')
      ? tableView(['Account', 'Storage'], (items ?? []).map(accountRow))
      : tableView(['Domain', 'Accounts', 'Aliases', 'Storage'], (items ?? []).map(domainRow))}
    ${pagerView('usage', 'Nothing found.')}`;
}
