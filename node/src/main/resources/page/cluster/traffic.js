import {html} from '../parts/html.js';
import {chartView} from './chart.js';
import {number} from './format.js';
import {cardView, loadingView, pageHead} from './layout.js';
import {loadPage, pageData} from './page-data.js';
import {t} from './texts/traffic.js';
import {locale} from './translation.js';

/** Nodes store their counts once a minute. */
const MAX_AGE_MILLIS = 30_000;

const millis = (/** @type {number} */ value) => value.toLocaleString(locale, {style: 'unit', unit: 'millisecond'});

const CHARTS = /** @type {const} */ ([
  {key: 'accepted', fields: ['received', 'submitted'], isCount: true, format: number},
  {key: 'outbound', fields: ['delivered', 'deferred', 'bounced'], isCount: true, format: number},
  {key: 'queue', fields: ['queued'], isCount: false, format: number},
  {key: 'latency', fields: ['p50Millis', 'p99Millis'], isCount: false, format: millis},
]);

let loadedAt = 0;

export async function loadTraffic() {
  if (!pageData().traffic || Date.now() - loadedAt > MAX_AGE_MILLIS) {
    await loadPage({traffic: 'GET /v1/traffic'});
    loadedAt = Date.now();
  }
}

export function trafficView() {
  // The last interval is incomplete, and would look like a drop.
  const points = pageData().traffic?.points.slice(0, -1);
  return html`${pageHead(t('traffic'))}<p class="soft">${t('trafficText')}</p>
    ${points ? html`<div class="charts">${CHARTS.map((chart) => chartCard(chart, points))}</div>` : loadingView()}`;
}

function chartCard(/** @type {typeof CHARTS[number]} */ {key, fields, isCount, format}, /** @type {Api.TrafficPoint[]} */ points) {
  const series = fields.map((field) => {
    const values = points.map((point) => point[field]);
    const amounts = values.map((value) => value ?? 0);
    const summary = isCount ? t('total', amounts.reduce((sum, value) => sum + value, 0)) : t('peak', format(Math.max(...amounts)));
    return {label: t(field), values, summary};
  });
  return cardView({title: t(key)}, chartView({title: t(key), times: points.map(({time}) => time), series, format}));
}
