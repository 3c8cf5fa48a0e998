import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {part, untilDone} from './api.js';
import {commandButton, onlyDomain, selected, word} from './command.js';
import {number, period} from './format.js';
import {inDomain} from './input.js';
import {backLink, href, pageHead} from './layout.js';
import {allowedChanges, loadHoldsOf, messagesView, queueCommandLine} from './messages.js';
import {list, loadList, pagerView, withQuery} from './paging.js';
import {plainTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/queue.js';

export async function loadQueue() {
  await loadList('queue', withQuery('GET /v1/queue', {domain: selected()}), 'messages');
  loadHoldsOf(list('queue').items ?? []);
}

const said = (/** @type {Awaited<ReturnType<typeof untilDone>>} */ {changed, busy, held, silent}) =>
  [t('changed', changed), busy && t('busy', busy), held && t('stillHeld', held), silent && t('incomplete')].filter(Boolean).join(' ');

const flush = {
  title: t('flush'),
  button: t('flush'),
  text: t('flushText'),
  line: () => 'staffetta queue flush',
  run: async () => said(await untilDone(`POST /v1/queue/${part('retry')}`)),
};

/**
 * Changes all messages for a destination, or else those of an account.
 * @returns {import('./command.js').Command}
 */
const changeAll = (/** @type {string} */ domain) => ({
  title: domain ? t('allFor', domain) : t('allOfAccount'),
  button: domain ? t('changeAll') : t('allOfAccount'),
  confirm: t('changeAll'),
  isDanger: true,
  fields: [
    {name: 'submitter', label: common('account'), isShown: () => !domain},
    {name: 'action', label: t('action'), options: allowedChanges().map((each) => [each, t(each)])},
  ],
  body: ({action}) => html`<p class="soft">${t.or(`${action}Text`)}</p>`,
  line: ({action, submitter}) => queueCommandLine(action, domain ? `--domain ${word(domain)}` : `--submitter ${word(inDomain(submitter, onlyDomain()) || 'ADDRESS')}`),
  run: async ({action, submitter}) => said(await untilDone(withQuery(`POST /v1/queue/${part(action)}`, {domain, submitter: inDomain(submitter, onlyDomain())}))),
});

/** Mail that waits for other servers. */
export function queueView(/** @type {PageState} */ {status}) {
  const name = selected();
  const top = name ? [] : status?.queue?.top ?? [];
  const messages = list('queue').items ?? [];
  return html`
    ${name ? backLink(href('queue'), t('outboundQueue')) : ''}
    ${pageHead(name || (!status?.queue ? t('outboundQueue') : status.queue.messages ? t('queuedCount', status.queue.messages) : t('queueEmpty')),
      messages.length ? commandButton(changeAll(state.caller.operator ? name : '')) : '', top.length ? commandButton(flush) : '')}
    ${plainTable('destinations', [t('destination'), common('messages'), t('heldCount'), t('oldest')], top.map((each) =>
      [html`<a href=${href('queue', each.destination)}>${each.destination}</a>`, number(each.messages), number(each.held), period(each.oldestSeconds)]))}
    ${messagesView(messages)}
    ${pagerView('queue', t('nothingQueued'))}`;
}
