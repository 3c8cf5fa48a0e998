import {bytes, duration} from '../parts/amounts.js';
import {html, repeat} from '../parts/html.js';
import {ask} from './api.js';
import {commandButton} from './command.js';

/** @type {[string, string, string][]} the API's word, the button, what it does */
const CHANGES = [
  ['retry', 'Retry', 'Attempts delivery now.'],
  ['hold', 'Hold', 'Suspends delivery until the message is released.'],
  ['release', 'Release', 'Resumes delivery of the held message.'],
  ['bounce', 'Bounce', 'Removes the message from the queue and sends a bounce to the sender.'],
  ['cancel', 'Delete', 'Removes the message from the queue without notifying the sender.'],
];

/** What can be done with a message. */
function commands(/** @type {any} */ message) {
  const left = message.state === 'held' ? ['release', 'bounce', 'cancel'] : ['retry', 'hold', 'bounce', 'cancel'];
  return CHANGES.filter(([change]) => left.includes(change)).map(([change, button, text]) => ({
    title: `${button} a message for ${message.destination}`,
    button,
    text,
    isForOperators: change === 'hold' || change === 'release',
    isDanger: change === 'bounce' || change === 'cancel',
    line: () => `staffetta queue ${change === 'bounce' ? 'cancel' : change} ${message.id}${change === 'bounce' ? ' --bounce' : ''}`,
    run: async () => ((await ask(`POST /v1/queue/${message.id}/${change}`)).busy ? 'Skipped: delivery is in progress' : 'Done'),
  }));
}

/** Messages for other servers, each with all that is known of it. */
export const messagesView = (/** @type {any[]} */ messages) => html`<div class="card messages">
  ${repeat(messages, (each) => each.id, (each) => html`<details>
    <summary>
      <span class="pill ${{held: 'bad', failed: 'bad', delivered: 'good'}[/** @type {string} */ (each.state)] ?? ''}">${each.state}</span>
      <span class="grow cut"><b>${each.recipients.map((/** @type {any} */ r) => r.address).join(', ')}</b>
        <span class="soft">from ${each.sender || 'this server'}</span></span>
      <span class="soft small">${ago(each.accepted)}</span>
    </summary>
    <dl>
      <dt>Message-ID</dt><dd>${each.messageId ?? '–'}</dd>
      <dt>Queue ID</dt><dd><code>${each.id}</code></dd>
      <dt>submitted by</dt><dd>${each.submitter ?? 'another server'}</dd>
      <dt>size</dt><dd>${bytes(each.size)}</dd>
      <dt>next attempt</dt><dd>${each.nextAttempt ?? '–'}</dd>
    </dl>
    <ol class="attempts">${each.attempts.map((/** @type {any} */ attempt) => html`<li class=${attempt.result === 'delivered' ? '' : 'wrong'}>
      <span class="soft">${attempt.at}</span> ${attempt.host ?? ''} <q>${attempt.reply}</q></li>`)}</ol>
    ${each.state === 'waiting' || each.state === 'held' ? html`<div class="line">${commands(each).map((command) => commandButton(command))}</div>` : ''}
  </details>`)}</div>`;

const ago = (/** @type {string} */ time) => duration(Math.max(0, (Date.now() - Date.parse(time)) / 1000));
