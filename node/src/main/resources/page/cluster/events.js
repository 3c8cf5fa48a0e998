import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {ask} from './api.js';
import {enteredTime, preciseTime} from './format.js';
import {emptyView, href, pill, withNote} from './layout.js';
import {filter, filterField, withQuery} from './paging.js';
import {dataTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/queue.js';

const request = (/** @type {string} */ message) => withQuery('GET /v1/trace/events', {message, from: filter('trace-from'), to: filter('trace-to'), since: enteredTime(filter('trace-since'))});

/** Searches the deliveries and refusals. A search reads the trace of every node, so it is not repeated until its terms change. */
export async function loadEvents(/** @type {string} */ message) {
  const path = request(message);
  if (state.events?.path !== path) {
    await search(path, '');
  }
}

async function search(/** @type {ReturnType<typeof request>} */ path, /** @type {string} */ until) {
  change({events: {path, until}});
  const result = await ask(withQuery(path, {until})).catch((failure) => ({error: failure.message}));
  if (state.events?.path === path && state.events.until === until) {
    change({events: {path, until, ...result}});
  }
}

/** What became of a message, in the trace or in the queue. */
export function outcomePill(/** @type {string} */ outcome) {
  const kind = ['failed', 'rejected', 'held'].includes(outcome) ? 'bad' : outcome === 'deferred' ? 'warn' : outcome === 'delivered' ? 'good' : '';
  return pill(t.or(`outcome.${outcome}`, outcome), kind);
}

/** @type {import('./table.js').Column<Api.TraceEvent>[]} */
const COLUMNS = [
  {label: common('time'), kind: 'nowrap', cell: ({time}) => preciseTime(time)},
  {label: common('status'), cell: ({outcome}) => outcomePill(outcome)},
  {label: common('from'), cell: ({from, client}) => withNote(from || '<>', client)},
  {label: common('to'), cell: ({to, folder}) => withNote(to, folder)},
  {label: common('details'), cell: ({detail, messageId}) => html`<div>${detail}</div>${messageId ? html`<a class="small" href=${href('trace', messageId)}>${messageId}</a>` : ''}`},
];

/** What happened to received and submitted mail, newest first. */
export function eventsView() {
  const {path, until, events, next, silentNodes, error} = state.events ?? {path: request('')};
  return html`
    <section class="head line"><h2 class="grow">${t('events')}</h2>
      ${events || error ? html`<button @click=${() => search(path, '')}>${until ? t('newest') : common('refresh')}</button>` : ''}</section>
    <div class="filters">${filterField('trace-from', t('sender'))}${filterField('trace-to', t('recipient'))}${filterField('trace-since', common('since'), 'datetime-local')}</div>
    ${error ? html`<p class="wrong">${error}</p>` : ''}
    ${silentNodes?.length ? html`<p class="wrong">${t('incomplete')} ${state.caller.operator ? silentNodes.join(', ') : ''}</p>` : ''}
    ${dataTable('events', COLUMNS, events ?? [])}
    ${events?.length === 0 ? emptyView(t('nothingFound')) : ''}
    ${next ? html`<div class="line pager"><button @click=${() => search(path, next)}>${t('older')}</button></div>` : ''}`;
}
