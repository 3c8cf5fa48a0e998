import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {ask} from './api.js';
import {emptyView} from './layout.js';
import {plainTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/nodes.js';

export async function loadBusiestAccounts() {
  change({busiestAccounts: await ask('GET /v1/load/accounts')});
}

const accountRow = (/** @type {Api.AccountLoadBody} */ each) => [each.address, each.load.toFixed(2), each.pending, each.sessions, each.refused];

/** The accounts that use most of the node that serves the console. */
export function busiestAccountsView() {
  const accounts = /** @type {Api.AccountLoadBody[]} */ (state.busiestAccounts ?? []);
  return html`
    <section class="head"><h1>${t('busiest')}</h1>
      <p class="soft">${t('loadText')}</p></section>
    ${accounts.length
      ? plainTable('load', [common('account'), common('load'), t('pending'), t('sessions'), t('refused')], accounts.map(accountRow))
      : emptyView(t('noLoad'))}`;
}
