import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {domainOf} from './account-views.js';
import {ask} from './api.js';
import {enteredTime, preciseTime} from './format.js';
import {isSameAddress} from './input.js';
import {addressView, emptyView, href, loadingView, pill, route} from './layout.js';
import {filter, filterField, setFilter, withQuery} from './paging.js';
import {dataTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/queue.js';

/** @type {Record<string, 'good' | 'warn' | 'bad'>} */
const PILL_KINDS = {delivered: 'good', deferred: 'warn', discarded: 'warn', quarantined: 'warn', recalled: 'warn', failed: 'bad', rejected: 'bad', held: 'bad'};

/** Each message has filters of its own, so that those of an earlier search do not hide it. */
const fieldName = (/** @type {string} */ term, /** @type {string} */ message) => `trace-${term}${message && ` ${message}`}`;

/** Subjects are mail content, so they are read only on request, which the audit log records. */
function request(/** @type {string} */ message) {
  const [from, to, subject, since] = ['from', 'to', 'subject', 'since'].map((term) => filter(fieldName(term, message)));
  const terms = {message, from, to, since: enteredTime(since)};
  return subject || filter('trace-subjects') ? withQuery('GET /v1/trace/subjects', {...terms, subject}) : withQuery('GET /v1/trace/events', terms);
}

/** Searches the deliveries and refusals. A search reads the trace of every node, so it is repeated only on request, or with other terms. */
export async function loadEvents(/** @type {string} */ message) {
  const path = request(message);
  if (state.events?.path !== path) {
    await search(path, '');
  }
}

export const forgetEvents = () => change({events: null});

addEventListener('hashchange', forgetEvents);

async function search(/** @type {ReturnType<typeof request>} */ path, /** @type {string} */ until) {
  const pending = {path, until, searchedAt: Date.now()};
  change({events: pending});
  const result = await ask(withQuery(path, {until})).catch((failure) => ({error: failure.message}));
  if (state.events === pending) {
    change({events: {...pending, ...result}});
  }
}

/** What became of a message, in the trace or in the queue. */
export const outcomePill = (/** @type {string} */ outcome) => pill(t.or(`outcome.${outcome}`, outcome), PILL_KINDS[outcome]);

const noteView = (/** @type {unknown} */ note) => (note ? html`<div class="small soft">${note}</div>` : '');

const senderView = (/** @type {Api.TraceEvent} */ {from, headerFrom, client}) => [
  addressView(headerFrom || from || '<>'),
  noteView(headerFrom && !isSameAddress(headerFrom, from) && html`${t('envelopeSender')} ${addressView(from || '<>')}`),
  noteView(client),
];

/** The account differs from the recipient after a forward, an alias or a list. */
const recipientView = (/** @type {Api.TraceEvent} */ {to, account, folder, outcome, status}) => [
  addressView(to),
  account && !isSameAddress(account, to) ? html`<div class="small">${t('inAccount')} <b>${addressView(account)}</b></div>` : '',
  noteView(status === outcome && folder),
];

function detailsView(/** @type {Api.TraceEvent} */ {subject, detail, relayed, status, account, to, messageId, id}) {
  const domain = domainOf(account || to);
  const link = {
    quarantined: [href('domains', domain, 'quarantine'), t('openQuarantine')],
    recalled: [href('domains', domain, 'spam'), t('openRecalls')],
  }[status];
  const mayHaveAttempts = (status === 'queued' || status === 'forwarded') && !route().subject;
  return html`${subject ? html`<div><b><bdi>${subject}</bdi></b></div>` : ''}<div>${detail}</div>
    ${relayed ? html`<div>${outcomePill(relayed.state)} <q dir="ltr">${relayed.reply}</q></div>` : ''}
    ${link ? html`<div><a href=${link[0]}>${link[1]}</a></div>` : ''}
    ${messageId || id ? html`<div class="small">${mayHaveAttempts ? t('resultAt') : ''} <a href=${href('trace', messageId || id)} dir="ltr">${messageId || id}</a></div>` : ''}`;
}

/** @type {import('./table.js').Column<Api.TraceEvent>[]} */
const COLUMNS = [
  {label: common('time'), cell: ({time}) => preciseTime(time)},
  {label: common('status'), kind: 'nowrap', cell: ({status}) => outcomePill(status)},
  {label: common('from'), cell: senderView},
  {label: common('to'), cell: recipientView},
  {label: common('details'), cell: detailsView},
];

const subjectsSwitch = () => html`<label class="check small"><input type="checkbox" name="trace-subjects" .checked=${Boolean(filter('trace-subjects'))}
  @change=${() => setFilter('trace-subjects', filter('trace-subjects') ? '' : 'true')}>${t('showSubjects')}</label>`;

/** What happened to received and submitted mail, newest first. */
export function eventsView(/** @type {string} */ message) {
  const {until, searchedAt, events, next, silentNodes, error} = state.events ?? {};
  const field = (/** @type {string} */ term, /** @type {string} */ label, type = 'search') => filterField(fieldName(term, message), label, type);
  const {readOnly, operator} = state.caller;
  return html`
    <section class="head line"><h2 class="grow">${t('events')}</h2>
      ${searchedAt && events ? html`<span class="soft small">${common('dataAsOf', preciseTime(searchedAt))}</span>` : ''}
      ${events || error ? html`<button @click=${() => search(request(message), '')}>${until ? t('newest') : common('refresh')}</button>` : ''}</section>
    <div class="filters">${field('from', t('sender'))}${field('to', t('recipient'))}${readOnly ? '' : field('subject', t('subject'))}
      ${field('since', common('since'), 'datetime-local')}</div>
    ${readOnly ? '' : subjectsSwitch()}
    ${error ? html`<p class="wrong">${error}</p>` : events ? '' : loadingView()}
    ${silentNodes?.length ? html`<p class="wrong">${t('incomplete')} ${operator ? silentNodes.join(', ') : ''}</p>` : ''}
    ${dataTable('events', COLUMNS, events ?? [])}
    ${events?.length === 0 ? emptyView(next ? t('nothingSince', preciseTime(next)) : t('nothingFound')) : ''}
    ${next ? html`<div class="line pager"><button @click=${() => search(request(message), next)}>${t('older')}</button></div>` : ''}`;
}
