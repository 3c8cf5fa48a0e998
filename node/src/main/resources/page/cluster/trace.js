import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {decoded} from '../parts/text.js';
import {part} from './api.js';
import {word} from './command.js';
import {eventsView, forgetEvents, loadEvents} from './events.js';
import {loadHoldsOf, messagesView} from './messages.js';
import {loadPage, pageData} from './page-data.js';
import {withQuery} from './paging.js';
import {t as common} from './texts/common.js';
import {t} from './texts/queue.js';

const asked = () => decoded(location.hash.split('/').slice(2).join('/'));

export async function loadTrace() {
  const message = asked();
  loadEvents(message);
  if (message) {
    await loadPage({outbound: withQuery('GET /v1/trace', {message})});
    loadHoldsOf(pageData().outbound?.messages ?? []);
  }
}

function search(/** @type {SubmitEvent} */ event) {
  event.preventDefault();
  const message = String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('message')).trim();
  if (message === asked()) {
    forgetEvents();
    loadEvents(message);
  } else {
    location.hash = `#/trace/${part(message)}`;
  }
}

function outboundView(/** @type {Api.QueueMessagePage} */ {messages, silent}) {
  if (silent) {
    return [html`<p class="wrong">${t('incomplete')}</p>`, messagesView(messages, true)];
  }
  return !messages.length && state.events?.events?.length === 0 ? html`<p class="soft">${t('noSuchMessage')}</p>` : messagesView(messages, true);
}

/** A message's way to other servers. */
export const traceView = () => html`
  <section class="head"><h1>${t('traceTitle')}</h1>
    <p class="soft">${t('traceText')}</p></section>
  <form class="line" role="search" @submit=${search}>
    <input class="grow" name="message" type="search" dir="ltr" aria-label="Message-ID" placeholder="<4711@example.com>" .value=${asked()} spellcheck="false">
    <button class="first">${common('search')}</button>
  </form>
  ${asked() && state.caller.operator ? html`<p class="soft small"><code>staffetta trace ${word(asked())}</code></p>` : ''}
  ${pageData().outbound ? outboundView(pageData().outbound) : ''}
  ${eventsView(asked())}`;
