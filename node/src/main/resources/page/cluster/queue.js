import {count, duration} from '../parts/amounts.js';
import {html} from '../parts/html.js';
import {change} from '../parts/state.js';
import {ask, part, untilDone} from './api.js';
import {commandButton, selected, word} from './command.js';
import {messagesView} from './messages.js';

const MOST = 100;

export async function loadQueue() {
  const asked = selected();
  const page = await ask(`GET /v1/queue?limit=${MOST}${asked ? `&domain=${part(asked)}` : ''}`);
  change({queue: page});
}

const said = (/** @type {{changed: number, busy: number}} */ {changed, busy}) =>
  count(changed, 'message') + (busy ? `; ${busy} skipped (delivery in progress)` : '');

const flush = {
  title: 'Flush the queue',
  button: 'Flush queue',
  text: 'Retries delivery now for all messages that are not on hold.',
  line: () => 'staffetta queue flush',
  run: async () => said(await untilDone('POST /v1/queue/retry')),
};

/** @type {[string, string, string, string][]} */
const ALL = [
  ['retry', 'Retry all', 'retry', ''],
  ['hold', 'Hold all', 'hold', ''],
  ['release', 'Release all', 'release', ''],
  ['bounce', 'Bounce all', 'cancel', ' --bounce'],
  ['cancel', 'Delete all', 'cancel', ''],
];

const ofDestination = (/** @type {string} */ name) =>
  ALL.map(([api, button, verb, option]) => ({
    title: `${button} for ${name}`,
    button,
    isForOperators: true,
    isDanger: verb === 'cancel',
    line: () => `staffetta queue ${verb} --domain ${word(name)}${option}`,
    run: async () => said(await untilDone(`POST /v1/queue/${api}?domain=${part(name)}`)),
  }));

/** Mail that waits for other servers. */
export function queueView(/** @type {any} */ {status, queue}) {
  const name = selected();
  const top = status?.queue?.top ?? [];
  return html`
    <section class="head line">
      <h1 class="grow">${name || (!status ? 'Outbound queue' : status.queue?.messages ? `${count(status.queue.messages, 'message')} queued` : 'The queue is empty')}</h1>
      ${name ? html`<a class="button" href="#/queue">All destinations</a>` : status?.queue?.messages ? commandButton(flush) : ''}
    </section>
    ${name
      ? html`<div class="line">${ofDestination(name).map((command) => commandButton(command))}</div>`
      : top.length
        ? html`<section class="card"><h2>Top destinations</h2><div class="scrolls"><table>
            <thead><tr><th>Destination</th><th>Messages</th><th>Held</th><th>Oldest</th></tr></thead>
            <tbody>${top.map((/** @type {any} */ each) => html`<tr><td><a href="#/queue/${part(each.destination)}">${each.destination}</a></td>
              <td>${each.messages}</td><td>${each.held}</td><td>${duration(each.oldestSeconds)}</td></tr>`)}</tbody></table></div></section>`
        : ''}
    ${queue?.messages.length ? messagesView(queue.messages) : html`<p class="soft">No outbound messages are queued${name ? ` for ${name}` : ''}.</p>`}
    ${queue?.next ? html`<p class="soft small">Showing the first ${MOST} messages. Run <code>staffetta queue list</code> to see more.</p>` : ''}`;
}
