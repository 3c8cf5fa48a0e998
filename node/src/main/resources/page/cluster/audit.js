import {html} from '../parts/html.js';
import {filter, filterView, list, loadList, pagerView, tableView, withQuery} from './paging.js';

export const loadAudit = () =>
  loadList('audit', withQuery('/v1/audit', {domain: filter('audit-domain'), since: filter('audit-since'), until: filter('audit-until')}), 'records');

/** @param {{account: string | null, details: Record<string, string>}} record */
const details = ({account, details: all}) => Object.entries(account ? {...all, account} : all).map(([name, value]) => html`<div><span class="soft">${name}</span> <bdi>${value}</bdi></div>`);

/** Who changed what, newest first. */
export const auditView = () => html`
  <section class="head"><h1>Audit log</h1></section>
  <div class="line">${filterView('audit-domain', 'Domain')}${filterView('audit-since', 'Since, such as 7d')}${filterView('audit-until', 'Until, such as 2030-01-31')}</div>
  ${tableView(['Time', 'Who', 'From', 'Action', 'Details', 'Result'], (list('audit').items ?? []).map((record) => [
    record.time.replace(/\.\d+Z$/, 'Z'),
    record.actor,
    record.client ?? '–',
    record.action,
    details(record),
    html`<span class="pill ${record.result === 'ok' ? 'good' : 'bad'}">${record.result}</span>`,
  ]))}
  ${pagerView('audit', 'No records.')}`;
