import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {ask} from './api.js';
import {filter, filterView, tableView, withQuery} from './paging.js';

const request = (/** @type {string} */ message) => withQuery('/v1/trace/events', {message, from: filter('trace-from'), to: filter('trace-to'), since: filter('trace-since')});

/** Searches the deliveries and refusals. A search reads the trace of every node, so it is not repeated until its terms change. */
export async function loadEvents(/** @type {string} */ message) {
  const path = request(message);
  if (state.events?.path !== path) {
    await search(path, '');
  }
}

async function search(/** @type {string} */ path, /** @type {string} */ until) {
  change({events: {path, until}});
  const result = await ask(`GET ${path}${until ? `${path.includes('?') ? '&' : '?'}until=${encodeURIComponent(until)}` : ''}`)
    .catch((failure) => ({error: failure.message}));
  if (state.events.path === path && state.events.until === until) {
    change({events: {path, until, ...result}});
  }
}

const row = (/** @type {any} */ event) => [
  event.time.replace(/\.\d+Z$/, 'Z'),
  event.outcome,
  html`<bdi>${event.from || '<>'}</bdi><div class="soft small">${event.client}</div>`,
  html`<bdi>${event.to}</bdi><div class="soft small">${event.folder}</div>`,
  html`<bdi>${event.detail}</bdi><div class="soft small"><bdi>${event.messageId}</bdi></div>`,
];

/** What happened to received and submitted mail, newest first. */
export function eventsView() {
  const {path, until, events, next, silentNodes, error} = state.events ?? {};
  return html`
    <section class="head line"><h2 class="grow">Deliveries and refusals</h2>
      ${events || error ? html`<button @click=${() => search(path, '')}>${until ? 'Newest' : 'Refresh'}</button>` : ''}</section>
    <div class="line">${filterView('trace-from', 'Sender or domain')}${filterView('trace-to', 'Recipient or domain')}${filterView('trace-since', 'Since, such as 2h')}</div>
    ${error ? html`<p class="wrong">${error}</p>` : ''}
    ${silentNodes?.length ? html`<p class="wrong">No answer from ${silentNodes.join(', ')}; their mail is missing here.</p>` : ''}
    ${tableView(['Time', 'Outcome', 'From', 'To', 'Detail'], (events ?? []).map(row))}
    ${events?.length === 0 ? html`<p class="soft">Nothing found.</p>` : ''}
    ${next ? html`<div class="line pager"><button @click=${() => search(path, next)}>Older</button></div>` : ''}`;
}
