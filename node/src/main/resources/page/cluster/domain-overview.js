import {bytes} from '../parts/amounts.js';
import {html} from '../parts/html.js';
import {icon} from '../parts/icons.js';
import {addAccount} from './accounts.js';
import {ask, part} from './api.js';
import {commandButton} from './command.js';
import {dnsCheck, isDnsComplete} from './dns-check.js';
import {loadDnsStatuses} from './dns-status.js';
import {checkButton, loadRecords, requiredRecordsView} from './dns.js';
import {outcomePill} from './events.js';
import {localTime, number} from './format.js';
import {holdsView, loadHolds} from './hold-notices.js';
import {copyView, href, loadingView, pageHead, totalsView} from './layout.js';
import {askRarely, loadPage, pageData} from './page-data.js';
import {t as common} from './texts/common.js';
import {t} from './texts/domain.js';

const PAUSE_MILLIS = 10_000;

export async function loadOverview(/** @type {string} */ domain) {
  loadHolds(domain);
  await Promise.all([
    loadRecords(domain),
    loadDnsStatuses([domain]),
    loadPage({
      usage: askRarely(`GET /v1/usage/domains?domain=${part(domain)}`).then(([usage]) => usage),
      firstAccount: ask(`GET /v1/accounts?domain=${part(domain)}&limit=1`).then(([address]) => address),
      suspension: askRarely(`GET /v1/domains/${part(domain)}/suspension`),
      aliasDomains: askRarely(`GET /v1/domains/${part(domain)}/alias-domains`),
    }),
  ]);
  const {usage, firstAccount} = pageData();
  if (firstAccount && !usage.usedBytes) {
    await loadPage({lastEvent: askRarely(`GET /v1/trace/events?to=${part(firstAccount)}&since=15m&limit=1`, PAUSE_MILLIS).then(({events}) => events[0])});
  }
}

/** The checklist of a new domain, and the figures of one that is in use. */
export function overviewView(/** @type {string} */ domain) {
  const {zone, usage, suspension, aliasDomains} = pageData();
  if (!zone || !usage) {
    return loadingView();
  }
  const steps = aliasDomains.aliasOf ? [dnsStep(domain)] : [dnsStep(domain), accountStep(domain), messageStep(domain)];
  const done = steps.filter(({isDone}) => isDone).length;
  return html`
    ${suspension.suspended ? html`<p class="card wrong">${t('isSuspended')}</p>` : ''}
    ${holdsView()}
    ${aliasDomains.aliasOf ? html`<p class="card">${t('aliasOf', aliasDomains.aliasOf)}</p>` : ''}
    ${usage.usedBytes ? totalsView([
      [common('accounts'), ofLimit(usage.accounts, usage.maxAccounts, number)],
      [common('aliases'), ofLimit(usage.aliases, usage.maxAliases, number)],
      [t('storage'), ofLimit(usage.usedBytes, usage.maxStorageBytes, bytes)],
    ]) : ''}
    ${pageHead(t(done === steps.length ? 'ready' : 'setUp'), html`<label class="check soft">${t('progress', done, steps.length)}<progress max=${steps.length} .value=${done}></progress></label>`)}
    <ol class="checklist">${steps.map(({title, isDone, actions, content}, index) => html`<li class="card key ${isDone ? 'done' : ''}">
      <div class="line"><span class="step">${isDone ? html`${icon('check')}<span class="unseen">${common('done')}</span>` : number(index + 1)}</span>
        <h3 class="grow">${title}</h3>${actions}</div>${content}</li>`)}</ol>`;
}

const ofLimit = (/** @type {number} */ used, /** @type {number | null} */ limit, /** @type {(value: number) => string} */ format) =>
  html`${format(used)}${limit === null ? '' : html` <small class="soft">/ ${format(limit)}</small>`}`;

/** The stored status stands in until the live check has answered. */
const hasRecords = (/** @type {string} */ domain) => (dnsCheck(domain).findings ? isDnsComplete(domain) : pageData().dnsStatuses?.[0]?.state === 'ok');

function dnsStep(/** @type {string} */ domain) {
  const isDone = hasRecords(domain);
  const isCollapsed = pageData().usage.usedBytes && (isDone || !dnsCheck(domain).at);
  return {
    title: t('publishRecords'),
    isDone,
    actions: html`<a class="button" href=${href('domains', domain, 'dns')}>${t('allRecords')}</a>${checkButton(domain)}`,
    content: isCollapsed ? '' : requiredRecordsView(domain),
  };
}

function accountStep(/** @type {string} */ domain) {
  const isDone = Boolean(pageData().firstAccount);
  return {title: t('firstAccount'), isDone, actions: commandButton(addAccount(domain), isDone ? '' : 'first'), content: ''};
}

/** The test message comes from outside: one that the cluster sent to itself would arrive whatever the DNS says. */
function messageStep(/** @type {string} */ domain) {
  const {usage, firstAccount} = pageData();
  const event = pageData().lastEvent;
  const hasArrived = event?.status === 'delivered';
  const isDone = hasRecords(domain) && (hasArrived || usage.usedBytes > 0);
  const title = t('testMessage');
  if (!firstAccount) {
    return {title, isDone: false, actions: '', content: html`<p class="soft">${t('needsAccount')}</p>`};
  }
  return {
    title,
    isDone,
    actions: html`<a class="button" href="mailto:${part(firstAccount).replace('%40', '@')}?subject=Test">${t('writeTest')}</a>`,
    content: html`${isDone ? '' : html`<p><span class="soft">${t('testText')}</span> ${copyView(firstAccount)}</p>`}
      ${event ? html`<p role="status">${hasArrived ? t('arrived', event.from || '<>', localTime(event.time)) : html`${outcomePill(event.status)} <bdi>${event.from} ${event.detail}</bdi>`}</p>` : ''}`,
  };
}
