import {begin} from '../parts/dialog.js';
import {html} from '../parts/html.js';
import {part} from './api.js';
import {localTime, number, percent} from './format.js';
import {cardView, emptyView, loadingView, pageHead, pill, totalsView, withNote} from './layout.js';
import {askRarely, loadPage, pageData} from './page-data.js';
import {dataTable, plainTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/dmarc.js';

/** @typedef {{client: string, total: number, failed: number, dkim: number, spf: number}} Source */

const MAX_SOURCES = 100;
const MAX_AGE_MILLIS = 5 * 60_000;

export const loadDmarc = (/** @type {string} */ domain) => loadPage({reports: askRarely(`GET /v1/domains/${part(domain)}/reports`, MAX_AGE_MILLIS)});

/** What other providers report about mail in the domain's name (RFC 9990). */
export function dmarcView() {
  const reports = pageData().reports;
  if (!reports?.length) {
    return [pageHead(t('title')), reports ? emptyView(t('empty')) : loadingView()];
  }
  const rows = reports.flatMap(({mails}) => mails);
  const [total, failed] = [sum(rows), sum(rows.filter(hasFailed))];
  return html`
    ${pageHead(t('title'))}
    ${totalsView([[common('messages'), number(total)], [t('passed'), total ? percent(1 - failed / total) : '–'], [t('failed'), number(failed)]])}
    ${cardView({title: t('sources'), text: t('sourcesText', MAX_SOURCES)}, dataTable('sources', [
      {label: t('source'), key: 'client', value: ({client}) => client, cell: ({client}) => client},
      countColumn('total', common('messages')), countColumn('dkim', t('dkimPassed')), countColumn('spf', t('spfPassed')), countColumn('failed', t('failed')),
    ], sources(rows)))}
    ${cardView({title: t('reports')}, dataTable('reports', [
      {label: t('reporter'), key: 'reporter', value: ({organization}) => organization, cell: ({organization, sender}) => withNote(organization, sender)},
      {label: t('periodEnd'), key: 'end', kind: 'nowrap', value: ({end}) => end, cell: ({end}) => localTime(end)},
      {label: common('messages'), kind: 'numeric', cell: ({mails}) => number(sum(mails))},
      {label: t('failed'), kind: 'numeric', cell: ({mails}) => number(sum(mails.filter(hasFailed)))},
      {label: common('actions'), kind: 'actions', cell: (report) => html`<button @click=${() => showReport(report)}>${common('details')}</button>`},
    ], reports))}`;
}

const hasFailed = (/** @type {Api.ReportRowBody} */ {dkim, spf}) => !dkim && !spf;

const sum = (/** @type {Api.ReportRowBody[]} */ rows) => rows.reduce((total, row) => total + row.count, 0);

/** @returns {Source[]} those with most failures first */
const sources = (/** @type {Api.ReportRowBody[]} */ rows) => [...Map.groupBy(rows, ({client}) => client)]
  .map(([client, own]) => ({client, total: sum(own), failed: sum(own.filter(hasFailed)), dkim: sum(own.filter(({dkim}) => dkim)), spf: sum(own.filter(({spf}) => spf))}))
  .sort((a, b) => b.failed - a.failed || b.total - a.total)
  .slice(0, MAX_SOURCES);

/** @returns {import('./table.js').Column<Source>} */
const countColumn = (/** @type {Exclude<keyof Source, 'client'>} */ key, /** @type {string} */ label) =>
  ({label, key, kind: 'numeric', value: (source) => source[key], cell: (source) => (key === 'failed' && source.failed ? pill(number(source.failed), 'bad') : number(source[key]))});

const resultPill = (/** @type {boolean} */ hasPassed) => (hasPassed ? pill(t('passed'), 'good') : pill(t('failed'), 'bad'));

const showReport = (/** @type {Api.ReportBody} */ report) => begin({
  title: report.organization || report.sender,
  text: `${t('summary', localTime(report.begin), localTime(report.end), report.policy)} ${report.omitted ? t('omitted', report.omitted) : ''}`,
  button: common('close'),
  isNews: true,
  body: () => plainTable('report-rows', [t('source'), common('messages'), 'DKIM', 'SPF', t('handling')],
    report.mails.map((row) => [withNote(row.client, row.from), number(row.count), resultPill(row.dkim), resultPill(row.spf), t.or(`disposition.${row.disposition}`, row.disposition)])),
  run: async () => {},
});
