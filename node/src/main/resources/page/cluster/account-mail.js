// What happens to an account's inbound mail.
import {filtersView} from './account-filters.js';
import {linesView, showReport} from './account-report.js';
import {vacationView} from './account-vacation.js';
import {domainOf} from './account-views.js';
import {ask, part} from './api.js';
import {commandButton, word} from './command.js';
import {addressList} from './input.js';
import {cardView, factsView, pill} from './layout.js';
import {inactiveView} from './lifecycle.js';
import {namePart} from './name-part.js';
import {withQuery} from './paging.js';
import {dataTable} from './table.js';
import {t} from './texts/account-page.js';
import {t as common} from './texts/common.js';

/** @typedef {import('./command.js').Command} Command */

/** @type {import('./account-page.js').Tab} */
export const MAIL_TAB = {
  key: 'mail',
  label: t('incoming'),
  requests: (address) => ({
    forwards: withQuery('GET /v1/forwards', {domain: domainOf(address), prefix: address, limit: '1'}),
    vacation: `GET /v1/accounts/${part(address)}/vacation`,
    scripts: `GET /v1/accounts/${part(address)}/rules`,
    senders: `GET /v1/accounts/${part(address)}/senders`,
  }),
  view: ({address}, {forwards, vacation, scripts, senders, suspension}) => [
    vacationView(address, vacation, inactiveView(address, suspension)),
    forwardView(address, forwards[0], inactiveView(address, suspension)),
    filtersView(address, scripts, suspension.suspended || suspension.domainSuspended),
    sendersView(address, senders),
  ],
};

const forwardView = (/** @type {string} */ address, /** @type {Api.ForwardBody | undefined} */ forward, /** @type {unknown} */ inactive) => cardView(
  {name: 'forwarding', title: t('forwarding'), text: forward ? '' : t('off'), actions: [forward && commandButton(stopForward(address)), commandButton(editForward(address, forward))]},
  forward && [inactive, factsView([[t('forwardTo'), forward.targets.join(', ')], [t('keepCopy'), common(forward.keep ? 'yes' : 'no')]])]);

/** @returns {Command} */
const editForward = (/** @type {string} */ address, /** @type {Api.ForwardBody | undefined} */ forward) => ({
  title: t('forwarding'),
  button: common('edit'),
  confirm: common('save'),
  fields: [
    {name: 'targets', label: t('forwardTo'), hint: t('severalAddresses'), value: forward?.targets.join(', ')},
    {name: 'keep', label: t('keepCopy'), type: 'checkbox', value: forward?.keep === false ? '' : 'true'},
  ],
  line: ({targets, keep}) => `staffetta account forward ${word(address)} ${addressList(targets || 'TARGET', domainOf(address)).map(word).join(' ')} --replace${keep ? ' --keep' : ''}`,
  run: ({targets, keep}) => ask(`PUT /v1/forwards/${part(address)}`, {targets: addressList(targets, domainOf(address)), keep: Boolean(keep)}),
});

/** @returns {Command} */
const stopForward = (/** @type {string} */ address) => ({
  title: t('forwarding'),
  button: t('turnOff'),
  line: () => `staffetta account forward ${word(address)} --end`,
  run: () => ask(`DELETE /v1/forwards/${part(address)}`),
});

const sendersView = (/** @type {string} */ address, /** @type {Api.SenderListLists} */ {allowed, blocked}) => cardView(
  {name: 'wide', title: t('senders'), text: t('sendersText'), actions: [commandButton(explainVerdict(address)), commandButton(addSender(address))]},
  dataTable('senders', [
    {label: t('sender'), cell: (sender) => sender},
    {label: common('status'), cell: (sender) => (blocked.includes(sender) ? pill(t('blocked'), 'bad') : pill(t('allowed'), 'good'))},
    {label: common('actions'), kind: 'actions', cell: (sender) => commandButton(removeSender(address, sender))},
  ], [...blocked, ...allowed]));

/** @returns {Command} */
const addSender = (/** @type {string} */ address) => ({
  title: t('addSender'),
  button: t('addSender'),
  fields: [{name: 'sender', label: t('addressOrDomain')}, {name: 'list', label: common('status'), options: [['blocked', t('blocked')], ['allowed', t('allowed')]]}],
  run: async ({sender, list}) => ask(`PUT /v1/accounts/${part(address)}/senders/${namePart(sender.trim())}`, {list}),
});

/** @returns {Command} */
const removeSender = (/** @type {string} */ address, /** @type {string} */ sender) => ({
  title: t('removeOne', sender),
  button: common('remove'),
  run: () => ask(`DELETE /v1/accounts/${part(address)}/senders/${part(sender)}`),
});

/** @returns {Command} */
const explainVerdict = (/** @type {string} */ address) => ({
  title: t('explain'),
  button: t('explain'),
  fields: [{name: 'id', label: 'Message-ID', hint: t('messageIdHint')}],
  line: ({id}) => `staffetta account spam ${word(address)} --why ${word(id || 'MESSAGE-ID')}`,
  run: async ({id}) => {
    const verdict = await ask(`GET /v1/accounts/${part(address)}/junk?message-id=${part(id.trim())}`);
    showReport(t('explain'), () => factsView([
      [t('subject'), verdict.subject],
      [t('folder'), verdict.folder],
      [t('atDelivery'), linesView(verdict.found)],
      [t('verdictNow'), t(verdict.isOwn ? 'knownSender' : verdict.isJunk ? 'spam' : 'notSpam')],
      [t('spamScore'), verdict.threshold && t('scoreAndThreshold', verdict.score.toFixed(1), String(verdict.threshold))],
      [t('spam'), linesView(verdict.forJunk)],
      [t('notSpam'), linesView(verdict.forGood)],
    ].filter(([, value]) => value)));
  },
});
