import {html} from '../parts/html.js';
import {localTime} from './format.js';
import {href, pageHead, pill} from './layout.js';
import {askRarely, loadPage, pageData} from './page-data.js';
import {list, loadList, pagerView} from './paging.js';
import {dataTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/dns.js';

/** Below the server's limit on a URL. */
const MAX_QUERY_LENGTH = 1500;

/** Loads the stored outcomes of the domains' last checks. A list is useful without them, so this never fails. */
export function loadDnsStatuses(/** @type {string[]} */ domains) {
  const queries = domains.join(',').match(new RegExp(`.{1,${MAX_QUERY_LENGTH}}(,|$)`, 'g')) ?? [];
  const answers = queries.map((names) => askRarely(`GET /v1/dns-status?domains=${names}`).catch(() => []));
  return loadPage({dnsStatuses: Promise.all(answers).then((all) => all.flat())});
}

export function dnsStatusView(/** @type {string} */ domain) {
  const status = (pageData().dnsStatuses ?? []).find((each) => each.domain === domain);
  const kind = status?.state === 'ok' ? 'good' : status?.state === 'problems' ? 'warn' : '';
  return html`<span title=${status ? localTime(status.checkedAt) : ''}>${pill(`DNS: ${t.or(status?.state ?? 'unchecked')}`, kind)}</span>`;
}

export const loadDnsProblems = () => loadList('dns-problems', 'GET /v1/dns-problems', 'domains');

/** The domains whose owners have records to publish or correct. */
export const dnsProblemsView = () => html`
  ${pageHead(common('dnsProblems'))}
  <p class="soft">${t('problemsText')}</p>
  ${dataTable('dns-problems', [
    {label: common('domain'), cell: ({domain}) => html`<a href=${href('domains', domain, 'dns')}>${domain}</a>`},
    {label: common('details'), cell: ({problems}) => problems.map((each) => html`<div>${each.replace(/ is (missing|wrong)$/, (_, outcome) => `: ${t.or(outcome.toUpperCase())}`)}</div>`)},
    {label: t('lastCheck'), kind: 'nowrap', cell: ({checkedAt}) => localTime(checkedAt)},
  ], list('dns-problems').items ?? [])}
  ${pagerView('dns-problems', t('noProblems'))}`;
