import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {ask, part} from './api.js';
import {commandButton, commandColumn, word} from './command.js';
import {localDate} from './format.js';
import {cardView, emptyView, href, loadingView, pageHead, pill, withNote} from './layout.js';
import {askRarely, loadPage, pageData} from './page-data.js';
import {dataTable, plainTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/pools.js';

/** @typedef {import('./command.js').Command} Command */

const USES = /** @type {const} */ (['default', 'forwards', 'suspect', 'reports']);

/** Listing the pools probes each address. */
export const loadPools = () => loadPage({pools: askRarely('GET /v1/pools').then(({pools}) => pools), poolAccounts: askRarely('GET /v1/pool-accounts')});

/** The pools of source addresses, and which mail leaves from each. */
export function poolsView() {
  const {pools, poolAccounts} = pageData();
  const head = pageHead(common('pools'), commandButton(putAddress(''), 'first'));
  if (!pools?.length) {
    return [head, pools ? emptyView(t('noPools')) : loadingView()];
  }
  const poolFor = (/** @type {string} */ use) => pools.find(({usedFor}) => usedFor.includes(use))?.name ?? '';
  return html`${head}
    ${pools.map((pool) => poolView(pool, pools))}
    ${cardView({title: t('uses'), text: t('usesText')}, dataTable('uses', [
      {label: t('mail'), cell: (use) => t(`use.${use}`)},
      {label: t('pool'), cell: (use) => poolFor(use) || common('none')},
      commandColumn((use) => [assign(use, poolFor(use), pools)]),
    ], [...USES]), plainTable('pool-accounts', [common('account'), t('pool')], poolAccounts.map(({account, pool}) => [html`<a href=${href('accounts', account)}>${account}</a>`, pool])))}`;
}

const poolView = (/** @type {Api.PoolStatus} */ pool, /** @type {Api.PoolStatus[]} */ pools) => cardView({
  name: 'pool',
  title: html`${pool.name} ${pool.available ? '' : pill(t('unavailable'), 'bad')}`,
  text: pool.fallback && t('fallsBack', pool.fallback),
  actions: [commandButton(setFallback(pool, pools)), commandButton(removePool(pool.name))],
}, dataTable('addresses', [
  {label: common('address'), cell: ({address, ehloName}) => withNote(address, ehloName)},
  {label: t('node'), cell: ({node, problem}) => (problem ? withNote(pill(node, 'bad'), problem) : node)},
  {label: t('warmUpStart'), cell: ({warmUpStart}) => (warmUpStart ? localDate(`${warmUpStart}T00:00`) : '–')},
  commandColumn((source) => [putAddress(pool.name, source), removeAddress(pool.name, source.address)]),
], pool.addresses));

/** @returns {import('../parts/dialog.js').Field} */
const poolField = (/** @type {Api.PoolStatus[]} */ pools, /** @type {string} */ value) =>
  ({name: 'pool', label: t('pool'), value, options: ['', ...pools.map(({name}) => name)].map((name) => [name, name || common('none')])});

/** @returns {Command} */
const putAddress = (/** @type {string} */ poolName, /** @type {Api.SourceStatus | undefined} */ source = undefined) => ({
  title: source?.address ?? t('addAddress'),
  button: source ? common('edit') : t('addAddress'),
  confirm: common('save'),
  fields: [
    {name: 'pool', label: t('pool'), value: poolName, hint: t('poolHint')},
    {name: 'ip', label: t('ip'), value: source?.address, isShown: () => !source},
    {name: 'ehloName', label: t('ehloName'), value: source?.ehloName},
    {name: 'node', label: t('node'), value: source?.node, options: state.status.nodes.map(({name}) => [name, name])},
    {name: 'warmUpStart', label: t('warmUpStart'), type: 'date', value: source?.warmUpStart ?? '', isOptional: true, hint: common('optional')},
  ],
  line: ({pool, ip, ehloName, node, warmUpStart}) =>
    `staffetta pool add ${word(pool || 'POOL')} ${word(ip || 'IP')} --ehlo ${word(ehloName || 'NAME')} --node ${word(node)}${warmUpStart ? ` --warm-up ${warmUpStart}` : ''}`,
  run: ({pool, ip, ehloName, node, warmUpStart}) => ask(`PUT /v1/pools/${part(pool)}/addresses/${part(ip)}`, {ehloName, node, warmUpStart: warmUpStart || null}),
});

/** @returns {Command} */
const removeAddress = (/** @type {string} */ pool, /** @type {string} */ ip) => ({
  title: common('removeName', ip),
  button: common('remove'),
  isDanger: true,
  line: () => `staffetta pool remove ${word(pool)} ${word(ip)}`,
  run: () => ask(`DELETE /v1/pools/${part(pool)}/addresses/${part(ip)}`),
});

/** @returns {Command} */
const removePool = (/** @type {string} */ pool) => ({
  title: common('removeName', pool),
  button: t('removePool'),
  text: t('removePoolText'),
  isDanger: true,
  line: () => `staffetta pool remove ${word(pool)}`,
  run: () => ask(`DELETE /v1/pools/${part(pool)}`),
});

/** @returns {Command} */
const setFallback = (/** @type {Api.PoolStatus} */ {name, fallback}, /** @type {Api.PoolStatus[]} */ pools) => ({
  title: t('fallback'),
  button: t('fallback'),
  confirm: common('save'),
  text: t('fallbackText', name),
  fields: [poolField(pools.filter((each) => each.name !== name), fallback ?? '')],
  line: ({pool}) => `staffetta pool fallback ${word(name)} ${pool && word(pool)}`,
  run: ({pool}) => ask(`PUT /v1/pools/${part(name)}/fallback`, {pool: pool || null}),
});

/** @returns {Command} */
const assign = (/** @type {typeof USES[number]} */ use, /** @type {string} */ current, /** @type {Api.PoolStatus[]} */ pools) => ({
  title: t(`use.${use}`),
  button: common('edit'),
  confirm: common('save'),
  fields: [poolField(pools, current)],
  line: ({pool}) => `staffetta pool ${pool ? `assign ${word(pool)}` : 'unassign'} --use ${use}`,
  run: ({pool}) => ask(`PUT /v1/pool-uses/${part(use)}`, {pool: pool || null}),
});
