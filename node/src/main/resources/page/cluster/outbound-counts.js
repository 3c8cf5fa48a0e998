import {html, nothing} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {ask, part} from './api.js';
import {selected} from './command.js';
import {localTime, number, percent} from './format.js';
import {totalsView} from './layout.js';
import {filter, setFilter, withQuery} from './paging.js';
import {t as common} from './texts/common.js';
import {t} from './texts/deliverability.js';

/**
 * @typedef {'attempted' | 'sent' | 'deferred' | 'bounced' | 'complained'} CountName
 * @typedef {'deferralRate' | 'bounceRate' | 'complaintRate'} RateName
 * @typedef {{count: CountName, title: string, rate?: RateName, warnAbove?: number}} Column
 */

/** @type {Column[]} The thresholds are those of the alert rules. */
const COLUMNS = [
  {count: 'attempted', title: t('attempted')},
  {count: 'sent', title: t('sent')},
  {count: 'deferred', title: t('deferred'), rate: 'deferralRate'},
  {count: 'bounced', title: t('bounced'), rate: 'bounceRate', warnAbove: 0.05},
  {count: 'complained', title: t('complaints'), rate: 'complaintRate', warnAbove: 0.001},
];

const PERIODS = ['hour', 'day', 'week'];

const period = () => filter('period') || 'day';
const sortColumn = () => filter('sort') || 'attempted';
const reportPath = () => withQuery('GET /v1/deliverability', {domain: selected(), period: period(), sort: sortColumn()});

export async function loadCounts() {
  const path = reportPath();
  const report = await ask(path);
  if (path === reportPath()) {
    change({outboundCounts: {domain: selected(), report}});
  }
}

/** What was sent, deferred, bounced and complained about. */
export function countsView() {
  const report = state.outboundCounts?.domain === selected() ? state.outboundCounts.report : undefined;
  if (!report) {
    return '';
  }
  return html`
    <div class="line periods">
      ${PERIODS.map((each) => html`<button aria-pressed=${each === period()} @click=${() => setFilter('period', each)}>${t.or(each)}</button>`)}
      <p class="soft">${t(report.providers.length ? 'recipientsSince' : 'nothingSince', localTime(report.since))}</p>
    </div>
    ${totalsView(COLUMNS.slice(1).map((column) => [column.title, countView(report.total, column)]))}
    ${countsTable(t('topSenders'), common('account'), report.senders)}
    ${selected() ? '' : countsTable(t('byDomain'), common('domain'), report.domains, (name) => html`<a href="#/deliverability/${part(name)}">${name}</a>`)}
    ${countsTable(t('byProvider'), t('provider'), report.providers)}
    ${report.pools.some((row) => row.name) ? countsTable(t('byPool'), t('pool'), report.pools, (name) => name || common('none')) : ''}`;
}

/**
 * @param {string} title
 * @param {string} nameHeading
 * @param {Api.DeliverabilityRow[]} rows
 * @param {(name: string) => unknown} nameView
 */
function countsTable(title, nameHeading, rows, nameView = String) {
  return rows.length
    ? html`<section class="card"><h2>${title}</h2><div class="scrolls"><table class="counts">
        <thead><tr><th>${nameHeading}</th>${COLUMNS.map(headingView)}</tr></thead>
        <tbody>${rows.map((row) => html`<tr><td><bdi>${nameView(row.name)}</bdi></td>
          ${COLUMNS.map((column) => html`<td>${countView(row, column)}</td>`)}</tr>`)}</tbody></table></div></section>`
    : '';
}

function headingView(/** @type {Column} */ column) {
  return html`<th aria-sort=${column.count === sortColumn() ? 'descending' : nothing}>
    <button class="plain" @click=${() => setFilter('sort', column.count)}>${column.title}</button></th>`;
}

function countView(/** @type {Api.DeliverabilityRow} */ row, /** @type {Column} */ column) {
  const count = number(row[column.count]);
  const rate = column.rate && row[column.rate];
  if (!rate) {
    return count;
  }
  return html`${count} <small class=${rate > (column.warnAbove ?? 1) ? 'wrong' : 'soft'}>(${percent(rate)})</small>`;
}
