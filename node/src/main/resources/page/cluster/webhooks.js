import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {Rejected, ask, part} from './api.js';
import {commandButton, commandColumn, showSecret, word, words} from './command.js';
import {localTime, number} from './format.js';
import {pageHead, pill, withNote} from './layout.js';
import {filter, filterView, list, loadList, pagerView, withQuery} from './paging.js';
import {dataTable} from './table.js';
import {t} from './texts/access.js';
import {t as common} from './texts/common.js';

/** @typedef {import('./command.js').Command} Command */

/**
 * The domain whose webhooks are shown; empty for the operator's.
 * @returns {string}
 */
const shownDomain = () => filter('webhook-domain') || (state.caller.operator ? '' : state.caller.domains[0]);

export const loadWebhooks = () => loadList('webhooks', withQuery('GET /v1/webhooks', {domain: shownDomain()}));

const EVENT_GROUPS = /** @type {const} */ (['sender', 'message', 'quota', 'account']);

const owner = (/** @type {Api.WebhookInfo} */ {domain}) => ({domain: domain ?? ''});

const chosenEvents = (/** @type {Record<string, string>} */ values) => [...EVENT_GROUPS.filter((group) => values[group]), ...words(values.events)];

const commandLine = (/** @type {string} */ rest, /** @type {string | null} */ domain) => `staffetta webhook ${rest}${domain ? ` --domain ${word(domain)}` : ''}`;

const showSigningSecret = (/** @type {Api.WebhookSecret} */ {secret}) => showSecret(t('secret'), secret);

/** @returns {Command} */
const add = (/** @type {string} */ domain) => ({
  title: t('addWebhook'),
  text: t('addWebhookText'),
  button: t('addWebhook'),
  fields: [
    {name: 'url', label: 'URL', hint: domain ? t('urlHint') : ''},
    ...EVENT_GROUPS.map((name) => ({name, label: t(`event.${name}`), type: 'checkbox'})),
    {name: 'events', label: t('singleEvents'), isOptional: true, hint: t('singleEventsHint', 'message.bounced')},
  ],
  line: (values) => commandLine(['add', word(values.url || 'URL'), ...chosenEvents(values).map((type) => `--event ${word(type)}`)].join(' '), domain),
  run: (values) => ask(withQuery('POST /v1/webhooks', {domain}), {url: values.url, events: chosenEvents(values)}).then(showSigningSecret),
});

/** @returns {Command} */
const test = (/** @type {Api.WebhookInfo} */ webhook) => ({
  title: t('sendTest'),
  button: t('test'),
  line: () => commandLine(`test ${webhook.id}`, webhook.domain),
  run: async () => {
    const {delivered, detail} = await ask(withQuery(`POST /v1/webhooks/${part(webhook.id)}/test`, owner(webhook)));
    if (!delivered) {
      throw new Rejected(t('testFailed', detail));
    }
    return t('testDelivered', detail);
  },
});

/** @returns {Command} */
const rotate = (/** @type {Api.WebhookInfo} */ webhook) => ({
  title: t('rotate'),
  button: t('rotate'),
  text: t('rotateText'),
  line: () => commandLine(`rotate ${webhook.id}`, webhook.domain),
  run: () => ask(withQuery(`POST /v1/webhooks/${part(webhook.id)}/rotate`, owner(webhook))).then(showSigningSecret),
});

/** @returns {Command} */
const enable = (/** @type {Api.WebhookInfo} */ webhook) => ({
  title: webhook.url,
  button: t('enable'),
  text: t('enableText'),
  line: () => commandLine(`enable ${webhook.id}`, webhook.domain),
  run: () => ask(withQuery(`POST /v1/webhooks/${part(webhook.id)}/enable`, owner(webhook))),
});

/** @returns {Command} */
const remove = (/** @type {Api.WebhookInfo} */ webhook) => ({
  title: common('removeName', webhook.url),
  button: common('remove'),
  text: t('removeText'),
  isDanger: true,
  line: () => commandLine(`remove ${webhook.id}`, webhook.domain),
  run: () => ask(withQuery(`DELETE /v1/webhooks/${part(webhook.id)}`, owner(webhook))),
});

const stateView = (/** @type {Api.WebhookInfo} */ webhook) => withNote(pill(t.or(webhook.state, common('active')), webhook.state === 'active' ? 'good' : 'bad'),
  webhook.lastFailure && `${webhook.lastError} (${localTime(webhook.lastFailure)})`);

/** The webhooks of one domain, or the operator's. */
export const webhooksView = () => html`
  ${pageHead(shownDomain() ? t('webhooksOf', shownDomain()) : common('webhooks'), commandButton(add(shownDomain()), 'first'))}
  ${state.caller.domains.length === 1 ? '' : html`<div class="line">${filterView('webhook-domain', common('domain'))}</div>`}
  ${dataTable('webhooks', [
    {label: 'URL', cell: ({url, events}) => withNote(url, events.map((type) => t.or(`event.${type}`, type)).join(', ') || t('allEvents'))},
    {label: common('status'), cell: stateView},
    {label: t('waiting'), kind: 'numeric', cell: ({waiting}) => number(waiting)},
    {label: t('delivered'), kind: 'numeric', cell: ({delivered}) => number(delivered)},
    {label: t('dropped'), kind: 'numeric', cell: ({dropped}) => number(dropped)},
    commandColumn((webhook) => [...(webhook.state === 'disabled' ? [enable] : []), test, rotate, remove].map((command) => command(webhook))),
  ], list('webhooks').items ?? [])}
  ${pagerView('webhooks', t('noWebhooks'))}`;
