import {bytes} from '../parts/amounts.js';
import {html, repeat} from '../parts/html.js';
import {state} from '../parts/state.js';
import {ask, part} from './api.js';
import {commandButton} from './command.js';
import {outcomePill} from './events.js';
import {localTime, period, preciseTime} from './format.js';
import {holdOfView, loadHolds} from './hold-notices.js';
import {addressView} from './layout.js';
import {t as common} from './texts/common.js';
import {t} from './texts/queue.js';

const CHANGES = /** @type {const} */ (['retry', 'hold', 'release', 'bounce', 'cancel']);

/** The changes of queued mail that the caller may make. */
export const allowedChanges = () => CHANGES.filter((change) => state.caller.operator || (change !== 'hold' && change !== 'release'));

export const queueCommandLine = (/** @type {string} */ change, /** @type {string} */ selection) =>
  change === 'bounce' ? `staffetta queue cancel ${selection} --bounce` : `staffetta queue ${change} ${selection}`;

/** What can be done with a message. */
function commands(/** @type {Api.QueueMessage} */ message) {
  const left = [...(message.heldSender ? [] : message.state === 'held' ? ['release'] : ['retry', 'hold']), 'bounce', 'cancel'];
  return allowedChanges().filter((change) => left.includes(change)).map((change) => ({
    title: t('messageFor', message.destination),
    button: t(change),
    text: t(`${change}Text`),
    isDanger: change === 'bounce' || change === 'cancel',
    line: () => queueCommandLine(change, message.id),
    run: async () => ((await ask(`POST /v1/queue/${part(message.id)}/${part(change)}`)).busy ? t('busy', 1) : ''),
  }));
}

/** Loads why the senders of these messages are held. */
export const loadHoldsOf = (/** @type {Api.QueueMessage[]} */ messages) => messages.some(({heldSender}) => heldSender) && loadHolds();

const stateOf = (/** @type {Api.QueueMessage} */ message, /** @type {Api.QueueMessageRecipient} */ recipient) =>
  (recipient.state === 'waiting' ? message.state : recipient.state);

/** The first reason why it has not reached everybody. */
function reasonView(/** @type {Api.QueueMessage} */ {heldSender, recipients}) {
  const reason = heldSender ? t('senderHeld', heldSender) : recipients.find((each) => each.state !== 'delivered')?.reply;
  return reason ? html`<br><small class="soft"><bdi>${reason}</bdi></small>` : '';
}

const recipientsView = (/** @type {Api.QueueMessage} */ message) => html`<ul class="recipients">${message.recipients.map((each) =>
  html`<li>${outcomePill(stateOf(message, each))} <b>${addressView(each.address)}</b> <q dir="ltr">${each.reply}</q></li>`)}</ul>`;

/** Messages for other servers, each with all that is known of it. */
export const messagesView = (/** @type {Api.QueueMessage[]} */ messages, isOpen = false) => !messages.length ? '' : html`<div class="card messages">
  ${repeat(messages, (each) => each.id, (each) => html`<details ?open=${isOpen}>
    <summary>
      <span class="marks">${[...new Set(each.recipients.map((recipient) => stateOf(each, recipient)))].map(outcomePill)}</span>
      <span class="grow cut"><b>${each.recipients.map((r) => r.address).join(', ')}</b>
        <span class="soft">${t('fromSender', each.sender || '<>')}</span>${reasonView(each)}</span>
      <span class="soft small">${ago(each.accepted)}</span>
    </summary>
    ${recipientsView(each)}
    ${each.heldSender ? holdOfView(each.heldSender) : ''}
    <dl>
      <dt>Message-ID</dt><dd>${each.messageId ?? '–'}</dd>
      <dt>${t('queueId')}</dt><dd><code>${each.id}</code></dd>
      <dt>${t('submitter')}</dt><dd>${each.submitter ?? t('anotherServer')}</dd>
      <dt>${common('size')}</dt><dd><bdi>${bytes(each.size)}</bdi></dd>
      <dt>${t('nextAttempt')}</dt><dd>${each.nextAttempt ? localTime(each.nextAttempt) : '–'}</dd>
    </dl>
    <ol class="attempts">${each.attempts.map((attempt) => html`<li class=${attempt.result === 'delivered' ? '' : 'wrong'}>
      <span class="soft">${preciseTime(attempt.at)}</span> ${attempt.host ?? ''} ${attempt.recipient ? html`<b>${addressView(attempt.recipient)}</b>` : ''} <q dir="ltr">${attempt.reply}</q></li>`)}</ol>
    ${each.state === 'waiting' || each.state === 'held' ? html`<div class="line">${commands(each).map((command) => commandButton(command))}</div>` : ''}
  </details>`)}</div>`;

const ago = (/** @type {string} */ time) => period(Math.max(0, (Date.now() - Date.parse(time)) / 1000));
