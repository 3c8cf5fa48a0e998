import {html} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {decoded} from '../parts/text.js';
import {ask, part} from './api.js';
import {word} from './command.js';
import {eventsView, loadEvents} from './events.js';
import {messagesView} from './messages.js';
import {t as common} from './texts/common.js';
import {t} from './texts/queue.js';

const asked = () => decoded(location.hash.split('/').slice(2).join('/'));

export async function loadTrace() {
  const message = asked();
  loadEvents(message);
  change({trace: message ? (await ask(`GET /v1/trace?message=${part(message)}`)).messages : null});
}

function search(/** @type {SubmitEvent} */ event) {
  event.preventDefault();
  location.hash = `#/trace/${part(String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('message')).trim())}`;
}

/** A message's way to other servers. */
export const traceView = (/** @type {PageState} */ {trace}) => html`
  <section class="head"><h1>${t('traceTitle')}</h1>
    <p class="soft">${t('traceText')}</p></section>
  <form class="line" role="search" @submit=${search}>
    <input class="grow" name="message" type="search" dir="ltr" aria-label="Message-ID" placeholder="<4711@example.com>" .value=${asked()} spellcheck="false">
    <button class="first">${common('search')}</button>
  </form>
  ${asked() && state.caller.operator ? html`<p class="soft small"><code>staffetta trace ${word(asked())}</code></p>` : ''}
  ${trace?.length ? messagesView(trace) : trace ? html`<p class="soft">${t('noSuchMessage')}</p>` : ''}
  ${eventsView()}`;
