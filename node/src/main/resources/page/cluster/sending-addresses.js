import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {ask} from './api.js';
import {commandButton} from './command.js';
import {localTime} from './format.js';
import {pill, withNote} from './layout.js';
import {askRarely} from './page-data.js';
import {plainTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/pools.js';

/** @typedef {{pools: Api.PoolStatus[], checks: Api.SendingAddressStatus[], checkedAt: string | null, blocklistCount: number}} SendingAddresses */

/** @type {import('./command.js').Command} */
const CHECK_NOW = {
  title: t('checkTitle'),
  button: t('checkNow'),
  line: () => 'staffetta sending-addresses --check',
  run: () => ask('POST /v1/sending-addresses/check'),
};

export async function loadSendingAddresses() {
  const [{pools}, {addresses, checkedAt, blocklistCount}] = await Promise.all([askRarely('GET /v1/pools'), askRarely('GET /v1/sending-addresses')]);
  change({sendingAddresses: {pools, checks: addresses, checkedAt, blocklistCount}});
}

/** The addresses of the pools and of the nodes, with their blocklist and reverse DNS state. */
export function sendingAddressesView() {
  if (!state.sendingAddresses) {
    return '';
  }
  const {pools, checks, checkedAt} = /** @type {SendingAddresses} */ (state.sendingAddresses);
  const rows = [
    ...pools.flatMap((pool) => pool.addresses.map((source) => poolRow(pool, source, checks.find((check) => check.address === source.address)))),
    ...checks.filter((check) => !check.pool).map((check) => [withNote(check.address, check.ehloName), common('none'), '', blocklistView(check), reverseDnsView(check)]),
  ];
  return html`<section class="card">
    <div class="line"><h2 class="grow">${t('addresses')}</h2>${commandButton(CHECK_NOW)}</div>
    <p class="soft">${checkedAt ? t('checkedAt', localTime(checkedAt)) : ''} ${pools.length ? '' : t('noPools')}</p>
    ${plainTable('report', [common('address'), t('pool'), t('node'), t('blocklists'), t('reverseDns')], rows)}
  </section>`;
}

function poolRow(/** @type {Api.PoolStatus} */ pool, /** @type {Api.SourceStatus} */ source, /** @type {Api.SendingAddressStatus | undefined} */ check) {
  return [
    withNote(source.address, source.ehloName),
    withNote(html`${pool.name} ${pool.available ? '' : pill(t('unavailable'), 'bad')}`, pool.fallback && t('fallsBack', pool.fallback)),
    source.problem ? withNote(pill(source.node, 'bad'), source.problem) : source.node,
    ...(check ? [blocklistView(check), reverseDnsView(check)] : [pill(t('unchecked')), pill(t('unchecked'))]),
  ];
}

function blocklistView(/** @type {Api.SendingAddressStatus} */ {listings, unansweredLists}) {
  if (listings.length) {
    return withNote(pill(t('listed'), 'bad'), listings.map(({list, reason}) => (reason ? `${list}: ${reason}` : list)).join('; '));
  }
  if (state.sendingAddresses.blocklistCount === 0) {
    return withNote(pill(t('unchecked')), t('noBlocklist'));
  }
  return unansweredLists.length ? withNote(pill(t('ptr.unknown')), t('noAnswer', unansweredLists.join(', '))) : pill(t('notListed'));
}

function reverseDnsView(/** @type {Api.SendingAddressStatus} */ {reverseDns, ptrNames}) {
  return withNote(pill(t.or(`ptr.${reverseDns}`, reverseDns), reverseDns === 'ok' ? 'good' : reverseDns === 'unknown' ? '' : 'bad'), ptrNames.join(', '));
}
